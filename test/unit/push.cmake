add_executable(unit-push admin/push_bmc_check.cpp admin/push_changes.cpp admin/push_domain_state.cpp
               admin/push_install_file.cpp admin/push_key_check.cpp admin/push_rollout.cpp
               admin/push_transport.cpp admin/push_volume_check.cpp)
target_link_libraries(unit-push PRIVATE wardom_push wardom_catch_main)
add_test(NAME unit.push COMMAND unit-push)
set_tests_properties(unit.push PROPERTIES LABELS "unit;fast" TIMEOUT 120)

add_executable(unit-rules admin/rules_apply.cpp)
target_link_libraries(unit-rules PRIVATE wardom_rules wardom_catch_main)
add_test(NAME unit.rules COMMAND unit-rules)
set_tests_properties(unit.rules PROPERTIES LABELS "unit;fast" TIMEOUT 120)

add_executable(unit-host-admin admin/host_admin.cpp)
target_link_libraries(unit-host-admin PRIVATE wardom_host_admin wardom_catch_main)
add_test(NAME unit.host_admin COMMAND unit-host-admin)
set_tests_properties(unit.host_admin PROPERTIES LABELS "unit;fast" TIMEOUT 60)
