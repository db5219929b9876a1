add_executable(unit-health-model health_disk_model_test.cpp health_model_file_test.cpp)
target_link_libraries(unit-health-model PRIVATE wardom_health_model wardom_catch_main)
add_test(NAME unit.health_model COMMAND unit-health-model)
set_tests_properties(unit.health_model PROPERTIES LABELS "unit;fast" TIMEOUT 120)
