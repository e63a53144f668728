# Compiles the last release's examples against this version. ../suite.py sets the three variables.
cmake_minimum_required(VERSION 3.22)
project(last_release_examples C CXX)
set(CMAKE_C_STANDARD 17)
set(CMAKE_CXX_STANDARD 17)
find_package(PkgConfig REQUIRED)

add_library(ddblock_static INTERFACE)
target_include_directories(ddblock_static INTERFACE ${INCLUDE})
target_link_libraries(ddblock_static INTERFACE ${LIBRARY} curl ssl crypto sqlite3 -pthread)
add_subdirectory(${EXAMPLES} examples)

# The workers of examples/shards, with the work that their tests observe.
if(TARGET example_shards_objects)
    add_executable(example_shards_recording ${EXAMPLES}/../test/shards/recording_work.c)
    target_include_directories(example_shards_recording PRIVATE ${EXAMPLES}/shards)
    target_link_libraries(example_shards_recording PRIVATE example_shards_objects)
    set_target_properties(example_shards_recording PROPERTIES OUTPUT_NAME shards_recording RUNTIME_OUTPUT_DIRECTORY examples)
endif()
