add_tests(WITH *.c)
foreach(program ${programs})
    target_compile_definitions(${program} PRIVATE DDBLOCK_STANDIN="$<TARGET_FILE:standin>")
    add_dependencies(${program} standin)
    wrap(${program} malloc calloc realloc strdup free)
endforeach()
# Each of these keeps every processor busy, and would starve the tests beside it.
set_property(TEST test/faults/torture/credentials_test.c test/faults/torture/secrets_test.c PROPERTY RUN_SERIAL ON)

# Loaded into the tool to make its system calls fail. It is loaded into shells too, so it has no
# sanitizer.
add_library(torture_calls MODULE system_calls.c trouble.c)
target_include_directories(torture_calls PRIVATE ${PROJECT_SOURCE_DIR}/test)
without_sanitizers(torture_calls)
for_suites(torture_calls)
set_property(TEST ${suites} APPEND PROPERTY ENVIRONMENT DDBLOCK_TORTURE_CALLS=$<TARGET_FILE:torture_calls>)
