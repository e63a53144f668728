# A program for each NAME_fuzz.c, with the corpus corpus/NAME. In the preset fuzz it uses libFuzzer,
# and its test continues from the corpus for a few seconds; elsewhere its test is only the corpus.
# test/faults/fuzz/fuzz.sh runs them all for longer. To continue with one, keeping the new inputs:
#
#     build/fuzz/test/faults/fuzz/ini_fuzz test/faults/fuzz/corpus/ini
set(test_seconds 20)
set(test_places 1)
add_custom_target(fuzz_targets)
file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_fuzz.c)
foreach(source ${sources})
    string(REGEX REPLACE "\\.c$" "" name ${source})
    string(REGEX REPLACE "_fuzz$" "" corpus ${name})
    set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${corpus})
    add_executable(${name} ${source})
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(${name} PRIVATE ddblock_static PkgConfig::JANSSON OpenSSL::Crypto)
    add_dependencies(fuzz_targets ${name})
    if(name MATCHES "^cli_")
        link_with_tool(${name})
    endif()
    if(DDBLOCK_FUZZ)
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
        # New inputs go into the first directory, and not into the source.
        file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/found/${name})
        new_test(${source}
                 ${name} -max_total_time=10 -max_len=4096 -timeout=10
                 ${CMAKE_CURRENT_BINARY_DIR}/found/${name} ${corpus})
    else()
        target_sources(${name} PRIVATE corpus_main.c)
        new_test(${source} ${name} ${corpus})
    endif()
    set_property(TEST ${test} PROPERTY LABELS offline)
endforeach()
