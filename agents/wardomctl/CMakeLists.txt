find_package(CLI11 REQUIRED)
find_package(pugixml REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(ncursesw REQUIRED ncursesw)

add_executable(wardomctl main.cpp client.cpp command.cpp config_command.cpp domain_command.cpp
               guest_check_command.cpp host_watchdog_command.cpp import_command.cpp key_command.cpp operator_commands.cpp
               json_text.cpp print_details.cpp
               print.cpp quorum_command.cpp quorum_domain.cpp report_command.cpp virtualdomain.cpp
               print_history.cpp result_fields.cpp
               health_command.cpp guest_batch.cpp guest_commands.cpp guest_wishes.cpp
               migration_commands.cpp migration_follower.cpp migration_text.cpp
               volume_change.cpp volume_command.cpp volume_common.cpp volume_dump.cpp
               volume_format.cpp volume_json.cpp volume_locks.cpp volume_repair.cpp volume_show.cpp
               volume_restore.cpp volume_superblocks.cpp volume_text.cpp)
target_sources(wardomctl PRIVATE off_test.cpp outlets_command.cpp)
target_link_libraries(wardomctl PRIVATE wardom_fence_agent)
target_sources(wardomctl PRIVATE audit_command.cpp audit_record.cpp audit_text.cpp)
target_link_libraries(wardomctl PRIVATE wardom_audit)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/wardomctl)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/wardomctl SYMBOLIC)
target_sources(wardomctl PRIVATE access_commands.cpp volume_service.cpp)
target_sources(wardomctl PRIVATE fencer_facts.cpp print_dry_run.cpp)
target_sources(wardomctl PRIVATE balance_command.cpp balance_text.cpp tls_command.cpp)
target_link_libraries(wardomctl PRIVATE wardom_site wardom_tls)
target_sources(wardomctl PRIVATE history/chart.cpp history/command.cpp history/output.cpp
               history/source.cpp history/times.cpp)
target_link_libraries(wardomctl PRIVATE wardom_health_store)
target_sources(wardomctl PRIVATE top/command.cpp top/picture.cpp top/screen.cpp)
# curses.h has macros with common names.
set_source_files_properties(top/screen.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(wardomctl PRIVATE ${ncursesw_LIBRARIES})
target_include_directories(wardomctl PRIVATE ${root})
target_compile_definitions(wardomctl PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardomctl PRIVATE wardom_config wardom_control_client wardom_corosync_conf wardom_disk
                      wardom_json wardom_needs wardom_proc wardom_text wardom_volume_admin wardom_watchdog CLI11::CLI11 pugixml::pugixml)
target_link_libraries(wardomctl PRIVATE wardom_guestxml wardom_pacemaker wardom_resource_migration)

# What the import and the doctor judge by; tests link it too.
add_library(wardom_checks STATIC cib.cpp cib_limits.cpp import_checks.cpp doctor/bmcs.cpp
            doctor/config.cpp doctor/daemon_view.cpp doctor/libvirt.cpp doctor/links.cpp
            doctor/pacemaker.cpp doctor/paths.cpp doctor/report.cpp doctor/result.cpp
            doctor/ring.cpp doctor/services.cpp doctor/status_problems.cpp doctor/volume.cpp
            doctor/watchdog.cpp doctor/migration.cpp doctor/health.cpp)
target_include_directories(wardom_checks PUBLIC ${root})
target_link_libraries(wardom_checks PUBLIC wardom_config wardom_control_client wardom_guestxml
                      wardom_json wardom_needs wardom_nodes wardom_pacemaker wardom_text
                      wardom_resource_migration wardom_watchdog pugixml::pugixml)
target_sources(wardomctl PRIVATE doctor_command.cpp doctor/examination.cpp doctor/volume_probe.cpp)
# How the doctor and setup look at a host.
add_library(wardom_host_probes STATIC doctor/probes.cpp)
target_link_libraries(wardom_host_probes PUBLIC wardom_checks wardom_corosync_conf wardom_proc)
target_link_libraries(wardomctl PRIVATE wardom_checks wardom_host_probes)

add_subdirectory(setup)
target_sources(wardomctl PRIVATE setup/command.cpp)
target_link_libraries(wardomctl PRIVATE wardom_setup)
include(push/push.cmake)
