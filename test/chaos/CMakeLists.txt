# The programs of scripts/chaos: from the release build, and from dev in the test. The program that
# holds locks, and a wrong wall clock for it.
add_executable(chaos_actor actor.c resource.c)
target_link_libraries(chaos_actor PRIVATE ddblock_static)
add_library(chaos_wall_clock MODULE wall_clock.c)
add_dependencies(chaos_actor chaos_wall_clock)

if(DDBLOCK_TESTS)
    add_suites()
    set_tests_properties(chaos_mixed PROPERTIES RESOURCE_LOCK interop) # it needs a machine that is not full
endif()
