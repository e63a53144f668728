# For scripts/test-on-aws.
foreach(program signer requests)
    add_executable(live_${program} ${program}.c)
    target_include_directories(live_${program} PRIVATE ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(live_${program} PRIVATE ddblock_static)
    for_suites(live_${program})
endforeach()
