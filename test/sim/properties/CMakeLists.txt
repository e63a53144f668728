# Seeded tests that compare a module with a reference. They do not use the simulator.
add_tests()
link_with_tool(sim_properties_alarm_reference_test sim_properties_schedule_cronsim_test sim_properties_supervisor_test)
set_property(TEST test/sim/properties/schedule_cronsim_test.c PROPERTY LABELS "") # it needs a Python package
set_property(TEST test/sim/properties/sightings_test.c APPEND PROPERTY LABELS threads)

file(GLOB supervisor CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/test/unit/supervisor/*.c)
list(FILTER supervisor EXCLUDE REGEX "_test\\.c$")
target_sources(sim_properties_supervisor_test PRIVATE ${supervisor})

target_sources(sim_properties_dynamodb_histories_test PRIVATE history.c)
wrap(sim_properties_dynamodb_histories_test request_headers_learn_date)
set_property(TEST test/sim/properties/dynamodb_histories_test.c PROPERTY LABELS threads) # it needs an emulator
