add_executable(unit-push push_bmc_check.cpp push_changes.cpp push_domain_state.cpp
               push_install_file.cpp push_key_check.cpp push_rollout.cpp push_transport.cpp
               push_volume_check.cpp)
target_link_libraries(unit-push PRIVATE wardom_push wardom_catch_main)
add_test(NAME unit.push COMMAND unit-push)
set_tests_properties(unit.push PROPERTIES LABELS "unit;fast" TIMEOUT 120)
