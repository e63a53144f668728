# The program that holds locks, and a wrong wall clock, which other suites use too.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/test/chaos)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/test/chaos)
add_executable(chaos_actor actor.c resource.c)
target_link_libraries(chaos_actor PRIVATE ddblock_static)
add_library(chaos_wall_clock MODULE wall_clock.c)
add_dependencies(chaos_actor chaos_wall_clock)
for_suites(chaos_actor chaos_wall_clock)

add_tests()
