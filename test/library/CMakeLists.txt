set(test_seconds 40)
add_tests()

new_test(@exports ${PROJECT_SOURCE_DIR}/scripts/lib/layering.sh exports $<TARGET_FILE:ddblock>)
set_property(TEST ${test} PROPERTY LABELS offline)
