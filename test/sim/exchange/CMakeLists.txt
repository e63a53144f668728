# A program's own requests and commits, on seeds: with the real code, and with each planted bug.
add_library(exchange_world OBJECT seeds.c world.c)
target_include_directories(exchange_world PUBLIC ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/test)
target_link_libraries(exchange_world PUBLIC ddblock_static test_options)
target_link_options(exchange_world INTERFACE -Wl,--wrap=clock_now,--wrap=clock_wall_ms,--wrap=random_fill)

add_executable(sim_exchange_seeds)
target_link_libraries(sim_exchange_seeds PRIVATE exchange_world)
new_test(seeds.c sim_exchange_seeds)

add_custom_target(sim_exchange_mutants ALL DEPENDS reaper)
add_mutants(sim_exchange_mutants ${CMAKE_CURRENT_BINARY_DIR}/planted mutants exchange_world)
new_test(mutants.sh ${CMAKE_CURRENT_SOURCE_DIR}/mutants.sh ${mutants})

add_tests()
