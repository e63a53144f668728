# The target ddblock_node makes this build directory a package that require() can load. For the tests, it uses the
# shared library of the same build; for scripts/release, everything is linked in. Users who compile get their addon
# from the Makefile, which test/release/install/package.bats tests.
find_program(NODE node)
if(NODE)
    file(REAL_PATH ${NODE} node_file)
    cmake_path(GET node_file PARENT_PATH node_directory)
    find_path(NODE_HEADERS node_api.h PATHS ${node_directory}/../include/node /usr/include/node
              NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
endif()
if(NOT NODE_HEADERS OR (CMAKE_CROSSCOMPILING AND NOT DDBLOCK_LINKED))
    return()
endif()

# Copies, not links: Node.js follows links, and would look for the addon beside the sources.
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} lib/*.js lib/*/*.js install.js package.json)
foreach(file ${files})
    set(copy ${CMAKE_CURRENT_BINARY_DIR}/${file})
    add_custom_command(OUTPUT ${copy} DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${file}
                       COMMAND ${CMAKE_COMMAND} -E copy ${CMAKE_CURRENT_SOURCE_DIR}/${file} ${copy})
    list(APPEND copies ${copy})
endforeach()

set(generator ${CMAKE_CURRENT_SOURCE_DIR}/src/option-tables.js)
add_custom_command(OUTPUT option_tables.c DEPENDS ${generator} ${copies} COMMAND ${NODE} ${generator} option_tables.c)

file(GLOB sources CONFIGURE_DEPENDS src/*.c)
add_library(ddblock_node MODULE ${sources} option_tables.c)
target_include_directories(ddblock_node PRIVATE src ${PROJECT_SOURCE_DIR}/src)
set_target_properties(ddblock_node PROPERTIES PREFIX "" OUTPUT_NAME ddblock SUFFIX .node LIBRARY_OUTPUT_DIRECTORY build)
target_include_directories(ddblock_node SYSTEM PRIVATE ${NODE_HEADERS})
target_link_options(ddblock_node PRIVATE -Wl,-z,nodelete) # see the Makefile
if(DDBLOCK_LINKED)
    target_link_options(ddblock_node PRIVATE -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/src/addon.map)
    target_link_libraries(ddblock_node PRIVATE ddblock::ddblock_static)
else()
    target_link_libraries(ddblock_node PRIVATE ddblock -pthread)
endif()
