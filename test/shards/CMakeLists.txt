add_c_tests(LABEL offline)
add_suites()
target_sources(shards_plan_test PRIVATE ${PROJECT_SOURCE_DIR}/examples/shards/plan.c)
target_include_directories(shards_plan_test PRIVATE ${PROJECT_SOURCE_DIR}/examples/shards)
