add_executable(unit-doctor doctor_checks.cpp doctor_pacemaker.cpp doctor_report.cpp)
target_link_libraries(unit-doctor PRIVATE wardom_checks wardom_catch_main)
add_test(NAME unit.wardomctl.doctor COMMAND unit-doctor)
set_tests_properties(unit.wardomctl.doctor PROPERTIES LABELS "unit;fast" TIMEOUT 60)
