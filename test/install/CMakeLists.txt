add_suites()

# Programs that are already built continue to work with the library: its release build.
new_test(install_abi ${PROJECT_SOURCE_DIR}/scripts/abi --built)
set_tests_properties(install_abi PROPERTIES SKIP_RETURN_CODE 77)
