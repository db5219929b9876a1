# The parts as a library, for the tests; the program is main.cpp alone.
set(root ${CMAKE_BINARY_DIR}/programs/keeper)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/keeper SYMBOLIC)

add_library(keeper_parts STATIC
  cell_reads.cpp change_watch.cpp daemon_server.cpp daemon_service.cpp daemon_watch.cpp drain.cpp
  feeder.cpp guest_files.cpp hold_history.cpp standing_slots.cpp
  guest_killer.cpp guest_register.cpp hold_expiry.cpp hold_watch.cpp identity.cpp idle_check.cpp
  idle_lease.cpp join.cpp joined_volume.cpp join_attempts.cpp keeper.cpp launcher.cpp lease.cpp
  options.cpp orphaned_change.cpp own_cells.cpp peer_process.cpp rollback_guard.cpp run_lock.cpp
  run_versions.cpp setup_troubles.cpp stop_sequence.cpp survey_server.cpp suspect_slots.cpp)
target_include_directories(keeper_parts PUBLIC ${root})
target_compile_definitions(keeper_parts PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(keeper_parts PUBLIC wardom_core wardom_wire wardom_disk wardom_config
                      wardom_proc wardom_watchdog)

add_executable(wardom-keeper main.cpp)
target_link_libraries(wardom-keeper PRIVATE keeper_parts)
# What only the daemon and the tools use (blkid) is not loaded.
target_link_options(wardom-keeper PRIVATE -Wl,--as-needed)
