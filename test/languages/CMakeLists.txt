set(test_seconds 50)
set(test_places 2) # they start many processes
add_tests()

# The drivers that must be compiled.
add_executable(languages_c drivers/driver.c)
target_link_libraries(languages_c PRIVATE ddblock_static)
for_suites(languages_c)
if(CMAKE_CXX_COMPILER)
    add_executable(languages_cpp drivers/driver.cpp)
    target_link_libraries(languages_cpp PRIVATE ddblock_static)
    for_suites(languages_cpp)
endif()
