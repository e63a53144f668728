add_c_tests(LABEL offline)
add_suites(EXCEPT loops.bats) # examples/CMakeLists.txt runs it for each event loop
