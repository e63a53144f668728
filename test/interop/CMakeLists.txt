add_suites()
set_tests_properties(${suites} PROPERTIES RESOURCE_LOCK interop) # one at a time: they start many processes
