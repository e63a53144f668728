add_suites()
set_tests_properties(${suites} PROPERTIES RESOURCE_LOCK languages) # one at a time: they start many processes

# The drivers that must be compiled.
add_executable(languages_c drivers/driver.c)
target_link_libraries(languages_c PRIVATE ddblock_static)
if(CMAKE_CXX_COMPILER)
    add_executable(languages_cpp drivers/driver.cpp)
    target_link_libraries(languages_cpp PRIVATE ddblock_static)
endif()
