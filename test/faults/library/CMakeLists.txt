set(test_seconds 60)
set(test_places 1)
set(test_labels threads)
add_tests()
set_property(TEST test/faults/library/exit_test.c test/faults/library/waiter_test.c APPEND PROPERTY LABELS offline)

# For holders_test.js.
add_executable(exchange_holder holder.c)
target_link_libraries(exchange_holder PRIVATE ddblock_static PkgConfig::JANSSON)
for_suites(exchange_holder)
