set(test_seconds 120)
set(test_places 1)
set(test_labels offline threads)
add_tests()

# A test in C for environment.bats.
add_executable(harness_probe probe.c)
target_link_libraries(harness_probe PRIVATE test_support)
for_suites(harness_probe)
add_dependencies(suite_helpers unit_base_heap_test) # for cases.bats

# The benchmarks with tiny counts: checks that they run, not their figures.
set(test_seconds 150)
set(test_places 4)
new_test(@bench ${PROJECT_SOURCE_DIR}/scripts/bench --smoke --built)
set_property(TEST ${test} APPEND PROPERTY FAIL_REGULAR_EXPRESSION "awk:;NaN;undefined;cannot open")
