add_c_tests(LABEL offline)
wrap(aws_imds_test environment_is_ignored)
add_suites()
