add_c_tests(LABEL offline)
add_suites()
