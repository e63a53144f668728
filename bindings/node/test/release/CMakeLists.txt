set(test_seconds 100)
set(test_places 4)
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.test.js)
list(REMOVE_ITEM files set-ups.test.js)
foreach(file ${files})
    new_package_test(${file} ${PROJECT_BINARY_DIR} ${file})
endforeach()

# Its hundred TLS handshakes time out with sanitizers, and beside other tests.
set(test_seconds 200)
new_package_test(set-ups.test.js ${PROJECT_SOURCE_DIR}/build/release set-ups.test.js)
set_property(TEST ${test} PROPERTY RUN_SERIAL ON)
