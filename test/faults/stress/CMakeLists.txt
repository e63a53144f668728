# The stress test, on each store. It runs alone, since it keeps every processor busy.
add_executable(stress actions.c faults.c main.c process.c referee.c)
target_link_libraries(stress PRIVATE test_support)
foreach(store file table)
    new_test(@${store} stress ${store})
    set_property(TEST ${test} PROPERTY RUN_SERIAL ON)
endforeach()

add_tests()
