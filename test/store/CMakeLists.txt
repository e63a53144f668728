add_c_tests()
wrap(store_dynamodb_histories_test request_headers_learn_date)
wrap(store_file_life_test fcntl)

file(GLOB contract CONFIGURE_DEPENDS contract_*.c)
foreach(test ${c_tests})
    if(test MATCHES "_store_test$") # the contract's cases run before the store's own
        get_target_property(own ${test} SOURCES)
        set_property(TARGET ${test} PROPERTY SOURCES ${contract} ${own})
    endif()
    if(NOT test MATCHES "^store_dynamodb_") # those need an emulator
        set_property(TEST ${test} PROPERTY LABELS offline)
    endif()
endforeach()
