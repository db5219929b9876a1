find_package(CLI11 REQUIRED)
pkg_check_modules(LIBVIRT REQUIRED IMPORTED_TARGET libvirt)
pkg_check_modules(CMAP REQUIRED IMPORTED_TARGET libcmap)

# What can be tested without the program.
add_library(wardom_collector STATIC change_log.cpp daemon_link.cpp guest_rates.cpp instance_lock.cpp
                                    service_source.cpp source_lane.cpp worker.cpp)
set(root ${CMAKE_BINARY_DIR}/layers/wardom-health)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/health SYMBOLIC)
target_include_directories(wardom_collector PUBLIC ${root})
target_link_libraries(wardom_collector PUBLIC wardom_control_client wardom_health_protocol wardom_port
                                              wardom_proc wardom_text Threads::Threads)

add_executable(wardom-health collector.cpp guest_source.cpp history.cpp judge_memory.cpp main.cpp
                             model_watch.cpp once.cpp once_text.cpp service.cpp service_probes.cpp
                             sources.cpp)
target_compile_definitions(wardom-health PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardom-health PRIVATE wardom_collector wardom_config wardom_health_bmc
                      wardom_health_linux wardom_health_model wardom_health_remedies
                      wardom_health_store wardom_libvirt CLI11::CLI11 PkgConfig::CMAP PkgConfig::LIBVIRT)
