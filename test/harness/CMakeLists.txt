add_suites()

# A test in C for environment.bats.
add_executable(harness_probe probe.c)
target_link_libraries(harness_probe PRIVATE test_support)

# Every test runs under this program: see new_test. It is built with the tool, which most suites need.
add_executable(reaper reaper.c)
without_sanitizers(reaper)
add_dependencies(ddblock_cli reaper)
