set(DDBLOCK_TEST_SLOWDOWN 1 CACHE STRING "How many times longer than usual the tests may take")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/test/durations)

# Gives each test of the calling directory its timeout, its place in the order and, if it has one,
# the label "long", all from test/durations.
function(apply_test_durations)
    file(READ ${PROJECT_SOURCE_DIR}/test/durations durations)
    get_directory_property(tests TESTS)
    foreach(test ${tests})
        set(seconds 20)
        # A suite of the last release gets the time of the test that runs the same file today.
        string(REGEX REPLACE "^last_release_(node|python_frameworks|python)_.*" "bindings_\\1" listed ${test})
        string(REGEX REPLACE "^last_release_" "" listed ${listed})
        if(durations MATCHES "\n${listed} +([0-9]+)( long)?\n")
            set(seconds ${CMAKE_MATCH_1})
            if(CMAKE_MATCH_2)
                set_property(TEST ${test} APPEND PROPERTY LABELS long)
            endif()
        endif()
        math(EXPR timeout "4 * ${seconds} * ${DDBLOCK_TEST_SLOWDOWN}")
        # Tests that run one at a time start before the other short ones, or they would end last, alone.
        get_test_property(${test} RESOURCE_LOCK serial)
        if(serial)
            math(EXPR seconds "${seconds} + 1")
        endif()
        set_tests_properties(${test} PROPERTIES TIMEOUT ${timeout} COST ${seconds})
        math(EXPR hang "${timeout} * 7 / 8") # a test in C prints its stacks first: test/support/hang.h
        set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT DDBLOCK_TEST_HANG_S=${hang})
    endforeach()
endfunction()
