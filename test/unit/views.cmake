# What wardomd answers to wardomctl, about a loop of the simulator.
add_executable(unit-views features/status/catalogue_test.cpp
               features/status/views_status.cpp features/status/views_pacemaker.cpp
               features/status/views_metrics.cpp features/status/views_placement.cpp
               features/status/views_overview.cpp features/migration/migration_targets_test.cpp
               features/status/views_down_guests.cpp
               features/status/views_flapping.cpp features/timeline/history_test.cpp
               features/api_commands_test.cpp features/api_roles_test.cpp
               features/guests/hook_requests_test.cpp features/guests/copy_search_test.cpp
               features/balance/balance_views_test.cpp features/health/health_views_test.cpp
               control/relay_test.cpp features/timeline/level1_texts_test.cpp
               adapters/protected_list_test.cpp features/status/what_if_test.cpp)
target_compile_definitions(unit-views PRIVATE MONITORING="${CMAKE_SOURCE_DIR}/packaging/monitoring/")
target_link_libraries(unit-views PRIVATE wardom_doctor wardom_features wardom_history wardom_ghosts wardom_sim wardom_catch_main)
add_test(NAME unit.views COMMAND unit-views)
set_tests_properties(unit.views PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The same for migrations: requests, records and their verification.
add_executable(unit-migrations features/migration/migration_desk_test.cpp
               features/migration/migration_records_test.cpp)
target_link_libraries(unit-migrations PRIVATE wardom_features wardom_history wardom_sim wardom_catch_main)
add_test(NAME unit.migrations COMMAND unit-migrations)
set_tests_properties(unit.migrations PROPERTIES LABELS "unit;fast" TIMEOUT 120)

# The same for the files of the key.
add_executable(unit-key-files adapters/daemon_key_files.cpp)
target_link_libraries(unit-key-files PRIVATE wardom_host_files wardom_catch_main)
add_test(NAME unit.key_files COMMAND unit-key-files)
set_tests_properties(unit.key_files PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The same for corosync.conf on all hosts.
add_executable(unit-device-files adapters/daemon_device_files.cpp)
target_link_libraries(unit-device-files PRIVATE wardom_host_files wardom_catch_main)
add_test(NAME unit.device_files COMMAND unit-device-files)
set_tests_properties(unit.device_files PROPERTIES LABELS "unit;fast" TIMEOUT 60)

# The messages between wardom-health and wardomd.
add_executable(unit-health-protocol features/health/health_protocol_test.cpp)
target_link_libraries(unit-health-protocol PRIVATE wardom_health_protocol wardom_catch_main)
add_test(NAME unit.health_protocol COMMAND unit-health-protocol)
set_tests_properties(unit.health_protocol PROPERTIES LABELS "unit;fast" TIMEOUT 60)
