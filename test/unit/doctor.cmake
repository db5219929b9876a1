add_executable(unit-doctor admin/doctor_checks.cpp admin/doctor_pacemaker.cpp
               admin/doctor_report.cpp)
target_link_libraries(unit-doctor PRIVATE wardom_doctor wardom_catch_main)
add_test(NAME unit.wardomctl.doctor COMMAND unit-doctor)
set_tests_properties(unit.wardomctl.doctor PROPERTIES LABELS "unit;fast" TIMEOUT 60)
