add_executable(unit-audit audit_config_test.cpp audit_entries_test.cpp audit_files_test.cpp
               audit_query_test.cpp audit_upkeep_test.cpp audit_verify_test.cpp
               audit_wording_test.cpp)
target_include_directories(unit-audit PRIVATE ${CMAKE_CURRENT_LIST_DIR} ${CMAKE_SOURCE_DIR})
target_link_libraries(unit-audit PRIVATE wardom_api wardom_audit wardom_catch_main)
add_test(NAME unit.audit COMMAND unit-audit)
set_tests_properties(unit.audit PROPERTIES LABELS "unit;fast" TIMEOUT 120)
