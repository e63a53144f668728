set(test_seconds 100)
add_tests()

# The random jobs of job_trees.bats. They fork too often for a sanitizer.
add_executable(job_tree job_tree.c)
without_sanitizers(job_tree)

# For the exported locks of released_test.js.
add_executable(cli_adopt adopt.c)
target_link_libraries(cli_adopt PRIVATE ddblock_static)

for_suites(job_tree cli_adopt)
