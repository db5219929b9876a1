add_executable(unit-setup setup_cluster.cpp setup_interview.cpp setup_plan.cpp)
target_link_libraries(unit-setup PRIVATE wardom_setup_plan wardom_catch_main)
add_test(NAME unit.setup COMMAND unit-setup)
set_tests_properties(unit.setup PROPERTIES LABELS "unit;fast" TIMEOUT 60)
