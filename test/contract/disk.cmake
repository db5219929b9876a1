add_executable(contract_disk disk_hold.cpp disk_store.cpp disk_volume.cpp)
target_include_directories(contract_disk PRIVATE ${CMAKE_CURRENT_LIST_DIR})
target_link_libraries(contract_disk PRIVATE wardom_disk wardom_catch_main)
add_test(NAME contract.disk COMMAND contract_disk)
set_tests_properties(contract.disk PROPERTIES TIMEOUT 60)

# Preloaded into keepers whose volume is to fail.
add_library(volume_faults MODULE volume_faults.cpp)
target_link_libraries(volume_faults PRIVATE ${CMAKE_DL_LIBS})

add_executable(contract_keeper disk_keeper.cpp disk_keeper_hold.cpp disk_keeper_versions.cpp
               disk_keeper_rollback.cpp)
target_include_directories(contract_keeper PRIVATE ${CMAKE_CURRENT_LIST_DIR})
target_compile_definitions(contract_keeper PRIVATE
                           WARDOM_KEEPER="$<TARGET_FILE:wardom-keeper>"
                           WARDOMCTL="$<TARGET_FILE:wardomctl>"
                           WARDOM_VOLUME_FAULTS="$<TARGET_FILE:volume_faults>")
target_link_libraries(contract_keeper PRIVATE wardom_disk wardom_keeper_client wardom_site wardom_catch_main)
target_sources(contract_keeper PRIVATE disk_keeper_no_lease.cpp)
add_dependencies(contract_keeper wardom-keeper wardomctl volume_faults)
# In three parts, which wait side by side.
add_test(NAME contract.keeper
         COMMAND ${IN_LANES} 2 $<TARGET_FILE:contract_keeper>
                 "~[#disk_keeper_no_lease]~[#disk_keeper_rollback]")
add_test(NAME contract.keeper.rollback COMMAND contract_keeper "-#" "[#disk_keeper_rollback]")
# No keeper is idle beside a Pacemaker, which another test may run: as root it sees only its own
# processes.
add_test(NAME contract.keeper.no_lease
         COMMAND sh -c "alone='unshare --pid --fork --kill-child --mount-proc'
                        $alone true 2>/dev/null || alone=
                        exec $alone \"$@\"" sh
                 ${IN_LANES} 3 $<TARGET_FILE:contract_keeper> "[#disk_keeper_no_lease]")
set_tests_properties(contract.keeper contract.keeper.rollback contract.keeper.no_lease
                     PROPERTIES TIMEOUT 240 COST 60)
