add_executable(unit-report features/reports/report_queue.cpp features/reports/report_text.cpp)
target_link_libraries(unit-report PRIVATE wardom_report wardom_catch_main)
add_test(NAME unit.report COMMAND unit-report)
set_tests_properties(unit.report PROPERTIES LABELS "unit;fast" TIMEOUT 60)
