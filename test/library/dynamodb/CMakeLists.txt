set(test_labels threads)
add_tests()
wrap(library_dynamodb_connections_test curl_version_info)
wrap(library_dynamodb_started_test thread_start)

# Loaded by plugin_test.c.
add_library(plugin MODULE plugin.c)
target_link_libraries(plugin PRIVATE ddblock test_options)
target_compile_definitions(library_dynamodb_plugin_test PRIVATE DDBLOCK_PLUGIN="$<TARGET_FILE:plugin>")
add_dependencies(library_dynamodb_plugin_test plugin)
