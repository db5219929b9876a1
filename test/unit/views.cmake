# What wardomd answers to wardomctl, about a loop of the simulator.
add_executable(unit-views views_status.cpp views_pacemaker.cpp views_metrics.cpp views_placement.cpp
               views_overview.cpp migration_targets_test.cpp views_flapping.cpp history_test.cpp
               api_commands_test.cpp api_roles_test.cpp balance_views_test.cpp health_views_test.cpp relay_test.cpp level1_texts_test.cpp protected_list_test.cpp
               what_if_test.cpp)
target_compile_definitions(unit-views PRIVATE MONITORING="${CMAKE_SOURCE_DIR}/packaging/monitoring/")
target_link_libraries(unit-views PRIVATE wardom_api wardom_history wardom_probe wardom_ghosts wardom_sim wardom_catch_main)
add_test(NAME unit.views COMMAND unit-views)
set_tests_properties(unit.views PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The same for migrations: requests, records and their verification.
add_executable(unit-migrations migration_desk_test.cpp migration_records_test.cpp)
target_link_libraries(unit-migrations PRIVATE wardom_api wardom_history wardom_sim wardom_catch_main)
add_test(NAME unit.migrations COMMAND unit-migrations)
set_tests_properties(unit.migrations PROPERTIES LABELS "unit;fast" TIMEOUT 120)

# The same for the files of the key.
add_executable(unit-key-files daemon_key_files.cpp)
target_link_libraries(unit-key-files PRIVATE wardom_host_files wardom_catch_main)
add_test(NAME unit.key_files COMMAND unit-key-files)
set_tests_properties(unit.key_files PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The same for corosync.conf on all hosts.
add_executable(unit-device-files daemon_device_files.cpp)
target_link_libraries(unit-device-files PRIVATE wardom_host_files wardom_catch_main)
add_test(NAME unit.device_files COMMAND unit-device-files)
set_tests_properties(unit.device_files PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The messages between wardom-health and wardomd.
add_executable(unit-health-protocol health_protocol_test.cpp)
target_link_libraries(unit-health-protocol PRIVATE wardom_health_protocol wardom_catch_main)
add_test(NAME unit.health_protocol COMMAND unit-health-protocol)
set_tests_properties(unit.health_protocol PROPERTIES LABELS "unit;fast" TIMEOUT 60)
