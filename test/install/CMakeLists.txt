add_suites()

# The release build matches its record, and has the right soname.
new_test(install_abi ${PROJECT_SOURCE_DIR}/scripts/abi --built)
set_tests_properties(install_abi PROPERTIES SKIP_RETURN_CODE 77)
