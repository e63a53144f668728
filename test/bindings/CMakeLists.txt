# A test for each test file of the packages: node/test/set-ups.test.js is bindings_node_set_ups, and
# python/test/frameworks/test_forks.py is bindings_python_frameworks_forks.
set(packages ${PROJECT_SOURCE_DIR}/bindings)
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${packages} ${packages}/node/test/*.test.js
     ${packages}/python/test/test_*.py ${packages}/python/test/frameworks/test_*.py)
foreach(file ${files})
    string(REGEX REPLACE "test[/_]|\\.test\\.js$|\\.py$" "" name ${file})
    string(MAKE_C_IDENTIFIER bindings_${name} name)

    # Of Python's tests, only the races have sanitizers. With them, the hundred TLS handshakes of the set-ups time out.
    set(build ${PROJECT_BINARY_DIR})
    if(name MATCHES "^bindings_(python_|node_set_ups$)" AND NOT name MATCHES "_races$")
        set(build ${PROJECT_SOURCE_DIR}/build/release)
    endif()

    new_test(${name} ${PROJECT_SOURCE_DIR}/test/support/keep_files.sh
             ${CMAKE_CURRENT_SOURCE_DIR}/run_file.sh ${build} ${packages}/${file})
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77
        ENVIRONMENT "DDBLOCK=${build}/cli/ddblock")
endforeach()

# Those handshakes also time out beside other tests.
set_tests_properties(bindings_node_set_ups PROPERTIES RUN_SERIAL ON)
apply_test_lists()
