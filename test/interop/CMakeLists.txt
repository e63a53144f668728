set(test_seconds 90)
add_tests()
one_at_a_time(interop ${suites}) # they start many processes
