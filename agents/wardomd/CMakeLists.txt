find_package(CLI11 REQUIRED)

add_executable(wardomd definition_audit.cpp guest_needs.cpp need_problems.cpp need_sight.cpp start_guard.cpp
                       main.cpp archive.cpp daemon.cpp device_files.cpp disk_guard.cpp foresight.cpp guest_rules.cpp journal.cpp
                       key_files.cpp load.cpp metrics.cpp metrics_server.cpp pacemaker_desk.cpp report_desk.cpp
                       guest_findings.cpp requests.cpp start_aborter.cpp system_stop.cpp up_watch.cpp views.cpp)
set(root ${CMAKE_BINARY_DIR}/layers/wardomd)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/wardomd SYMBOLIC)
target_include_directories(wardomd PRIVATE ${root})
target_compile_definitions(wardomd PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardomd PRIVATE wardom_runtime wardom_proc wardom_control wardom_config wardom_corosync_conf
                                      wardom_guestdisks wardom_guestxml wardom_corosync wardom_net wardom_ipmi wardom_libvirt
                                      wardom_needs wardom_keeper_client wardom_report wardom_text CLI11::CLI11 Threads::Threads)
