set(test_labels offline)
add_tests()
link_with_simulator(release_docs_simulated_capacity_test)
