# A program's own requests and commits, on seeds: with the real code, and with each planted bug.
add_library(exchange_world OBJECT seeds.c world.c)
target_include_directories(exchange_world PUBLIC ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/test)
target_link_libraries(exchange_world PUBLIC ddblock_static)
target_link_options(exchange_world INTERFACE -Wl,--wrap=clock_now,--wrap=clock_wall_ms,--wrap=random_fill)

add_executable(exchange_seeds)
target_link_libraries(exchange_seeds PRIVATE exchange_world)
new_test(exchange_seeds exchange_seeds)

include(../sim/mutants.cmake)
add_custom_target(exchange_mutants ALL)
add_mutants(exchange_mutants ${CMAKE_CURRENT_BINARY_DIR}/planted programs exchange_world)
new_test(exchange_mutants ${CMAKE_CURRENT_SOURCE_DIR}/mutants.sh ${programs})

# For holders_test.js.
add_executable(exchange_holder holder.c)
target_link_libraries(exchange_holder PRIVATE ddblock_static PkgConfig::JANSSON)

add_suites()
