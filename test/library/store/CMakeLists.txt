set(test_labels offline threads)
add_tests()
set_property(TEST test/library/store/dynamodb_store_test.c PROPERTY LABELS threads) # it needs an emulator
wrap(library_store_file_life_test fcntl)

# The contract's cases run before each store's own.
file(GLOB contract CONFIGURE_DEPENDS contract_*.c)
list(FILTER programs INCLUDE REGEX "_store_test$")
foreach(program ${programs})
    get_target_property(own ${program} SOURCES)
    set_property(TARGET ${program} PROPERTY SOURCES ${contract} ${own})
endforeach()
