add_executable(unit-setup admin/setup_cluster.cpp admin/setup_interview.cpp admin/setup_plan.cpp)
target_link_libraries(unit-setup PRIVATE wardom_setup wardom_catch_main)
add_test(NAME unit.setup COMMAND unit-setup)
set_tests_properties(unit.setup PROPERTIES LABELS "unit;fast" TIMEOUT 60)
