set(test_labels offline)
add_tests()
wrap(library_aws_imds_test environment_is_ignored)
