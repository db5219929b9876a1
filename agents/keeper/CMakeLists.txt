# The parts as a library, for the tests; the program is main.cpp alone.
set(root ${CMAKE_BINARY_DIR}/programs/keeper)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/keeper SYMBOLIC)

add_library(keeper_parts STATIC
  daemon_server.cpp drain.cpp feeder.cpp guest_killer.cpp guest_register.cpp hold_expiry.cpp
  idle_check.cpp idle_lease.cpp
  identity.cpp join.cpp keeper.cpp keeper_hold.cpp keeper_stop.cpp keeper_troubles.cpp lease.cpp
  options.cpp orphaned_change.cpp peer_process.cpp run_versions.cpp cell_reads.cpp
  rollback_guard.cpp survey_server.cpp suspect_slots.cpp)
target_include_directories(keeper_parts PUBLIC ${root})
target_compile_definitions(keeper_parts PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(keeper_parts PUBLIC wardom_core wardom_wire wardom_disk wardom_config
                      wardom_proc wardom_watchdog)

add_executable(wardom-keeper main.cpp)
target_link_libraries(wardom-keeper PRIVATE keeper_parts)
# What only the daemon and the tools use (blkid) is not loaded.
target_link_options(wardom-keeper PRIVATE -Wl,--as-needed)
