# Each program gets all of the portable build, so that none of its functions can come from the build for Linux.
set(test_labels offline threads)
add_tests()
foreach(program ${programs})
    target_link_libraries(${program} PRIVATE -Wl,--whole-archive ddblock_portable -Wl,--no-whole-archive)
endforeach()

wrap(unit_portable_courier_test clock_now malloc calloc realloc strdup)
wrap(unit_portable_allocations_test malloc calloc realloc strdup)
