add_executable(unit-audit features/audit/audit_config_test.cpp features/audit/audit_entries_test.cpp
               features/audit/audit_files_test.cpp features/audit/audit_query_test.cpp
               features/audit/audit_upkeep_test.cpp features/audit/audit_verify_test.cpp
               features/audit/audit_wording_test.cpp)
target_link_libraries(unit-audit PRIVATE wardom_features wardom_audit wardom_catch_main)
add_test(NAME unit.audit COMMAND unit-audit)
set_tests_properties(unit.audit PROPERTIES LABELS "unit;fast" TIMEOUT 120)
