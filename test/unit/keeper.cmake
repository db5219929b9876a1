add_executable(test_keeper keeper/keeper_daemon_life.cpp keeper/keeper_feeder.cpp
               keeper/keeper_guests.cpp keeper/keeper_join.cpp keeper/keeper_ladder.cpp
               keeper/keeper_pulse.cpp keeper/keeper_ride.cpp)
target_sources(test_keeper PRIVATE keeper/keeper_guest_files.cpp keeper/keeper_holds.cpp
               keeper/keeper_idle.cpp)
target_link_libraries(test_keeper PRIVATE keeper_parts wardom_catch_main)
add_test(NAME unit.keeper COMMAND test_keeper)
set_tests_properties(unit.keeper PROPERTIES LABELS "unit;fast" TIMEOUT 180)

# Of its own, since it answers for a device.
add_executable(test_lease keeper/keeper_lease.cpp)
target_link_libraries(test_lease PRIVATE keeper_parts wardom_catch_main)
add_test(NAME unit.lease COMMAND test_lease)
# Alone: a lease ends otherwise if any TCP socket of this machine has unsent data.
set_tests_properties(unit.lease PROPERTIES LABELS "unit;fast" TIMEOUT 60 RUN_SERIAL ON)
