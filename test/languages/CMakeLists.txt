set(test_seconds 40)
add_tests()
one_at_a_time(languages ${suites}) # they start many processes

# The drivers that must be compiled.
add_executable(languages_c drivers/driver.c)
target_link_libraries(languages_c PRIVATE ddblock_static)
for_suites(languages_c)
if(CMAKE_CXX_COMPILER)
    add_executable(languages_cpp drivers/driver.cpp)
    target_link_libraries(languages_cpp PRIVATE ddblock_static)
    for_suites(languages_cpp)
endif()
