find_package(CLI11 REQUIRED)

add_executable(wardomd main.cpp adapters.cpp balance_worker.cpp cluster_files.cpp daemon.cpp
               guests_feature.cpp journal.cpp lifecycle.cpp migration_feature.cpp
               settings.cpp status_feature.cpp timeline_feature.cpp)
set(root ${CMAKE_BINARY_DIR}/layers/wardomd)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/wardomd SYMBOLIC)
target_include_directories(wardomd PRIVATE ${root})
target_compile_definitions(wardomd PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardomd PRIVATE wardom_ceph wardom_features wardom_history wardom_host_files wardom_journal wardom_runtime
                                      wardom_config wardom_control wardom_corosync wardom_corosync_conf
                                      wardom_fence_agent wardom_guestdisks wardom_power wardom_keeper_client wardom_libvirt wardom_net wardom_nfs
                                      wardom_disk wardom_proc wardom_text CLI11::CLI11 Threads::Threads)
