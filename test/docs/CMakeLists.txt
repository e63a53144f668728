set(test_seconds 50)
set(test_labels offline)
add_tests(EXCEPT loops.bats)

# The examples of event loops, each if its library is installed.
get_directory_property(loops DIRECTORY ${PROJECT_SOURCE_DIR}/examples DEFINITION loops)
foreach(loop ${loops})
    new_suite(loops.bats@${loop} EXAMPLE=$<TARGET_FILE:example_${loop}>)
endforeach()

new_test(@first_lock sh -c "rm -f locks locks-* && \"$1\" && \"$1\"" sh $<TARGET_FILE:example_first_lock_in_file>)
set_property(TEST ${test} PROPERTY PASS_REGULAR_EXPRESSION "step 3, token 2")
if(TARGET example_first_lock_cpp)
    new_test(@first_lock_cpp sh -c "rm -f first_lock_cpp.db* && \"$1\" first_lock_cpp.db deploy && \"$1\" first_lock_cpp.db deploy"
             sh $<TARGET_FILE:example_first_lock_cpp>)
    set_property(TEST ${test} PROPERTY PASS_REGULAR_EXPRESSION "step 3, token 2")
endif()

target_sources(docs_shards_plan_test PRIVATE ${PROJECT_SOURCE_DIR}/examples/shards/plan.c)
target_include_directories(docs_shards_plan_test PRIVATE ${PROJECT_SOURCE_DIR}/examples/shards)

# The release build matches the record of its binary interface, and has the right soname.
new_test(abi.sh ${CMAKE_CURRENT_SOURCE_DIR}/abi.sh --built)
