add_library(wardom_sim STATIC
  ailments.cpp balancing.cpp ceph.cpp clone.cpp drbd.cpp operations.cpp outlets.cpp post_copy.cpp ring.cpp
  bandwidth.cpp bmc_sessions.cpp guest_store.cpp idle.cpp nfs.cpp no_harm.cpp no_silence.cpp orphaned_move.cpp planned_hold.cpp site_events.cpp
  check.cpp faults.cpp hold.cpp lease.cpp maintenance.cpp migration.cpp pacemaker.cpp planted.cpp
  planted_names.cpp
  hung_libvirt.cpp ports.cpp quorum.cpp rollback.cpp run.cpp shutdown.cpp storage.cpp wiring.cpp world.cpp)
target_include_directories(wardom_sim PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(wardom_sim PUBLIC wardom_runtime wardom_disk)
# Unoptimized and instrumented, the simulator is 150 times slower than in a release.
if(WARDOM_SANITIZE MATCHES address)
  foreach(part wardom_core wardom_wire wardom_runtime wardom_sim)
    target_compile_options(${part} PRIVATE -O1)
  endforeach()
endif()
add_executable(wardom-sim main.cpp)
target_link_libraries(wardom-sim PRIVATE wardom_sim wardom_json)
add_executable(wardom-sim-scale scale.cpp)
target_link_libraries(wardom-sim-scale PRIVATE wardom_sim wardom_json)
if(NOT WARDOM_SANITIZE AND NOT WARDOM_FUZZ)
  target_sources(wardom-sim PRIVATE heap.cpp)
  target_sources(wardom-sim-scale PRIVATE heap.cpp)
  set_source_files_properties(heap.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()

# The same simulator with copies of files of libha out of which barriers can be taken.
wardom_changed_copies(COPIES planted remove_barriers.py)
add_library(wardom_planted OBJECT ${COPIES})
target_link_libraries(wardom_planted PRIVATE wardom_sim)
add_executable(wardom-sim-planted main.cpp $<TARGET_OBJECTS:wardom_planted>)
target_compile_definitions(wardom-sim-planted PRIVATE WARDOM_SIM_PLANTED)
target_link_libraries(wardom-sim-planted PRIVATE wardom_sim wardom_json)
if(TARGET wardomd)
  find_package(CLI11 REQUIRED)
  get_target_property(libraries wardomd LINK_LIBRARIES)
  add_executable(wardomd-planted planted_daemon.cpp $<TARGET_OBJECTS:wardomd>
                 $<TARGET_OBJECTS:wardom_planted>)
  target_include_directories(wardomd-planted PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(wardomd-planted PRIVATE ${libraries})
endif()

# Faults placed by hand. The files are one program, which a release compiles as one unit, so each has
# a namespace of its own.
add_executable(sim-scenarios)
target_link_libraries(sim-scenarios PRIVATE wardom_catalogue wardom_history wardom_sim wardom_catch_main)
function(sim_scenarios name file patience_s)
  target_sources(sim-scenarios PRIVATE ${file})
  cmake_path(GET file STEM stem)
  add_test(NAME sim.${name} COMMAND sim-scenarios --filenames-as-tags "[#${stem}]~[long]")
  set_tests_properties(sim.${name} PROPERTIES LABELS "sim;fast" TIMEOUT ${patience_s}
                       FAIL_REGULAR_EXPRESSION "No tests ran")
endfunction()
sim_scenarios(quiet quiet.cpp 60)
sim_scenarios(isolation isolation.cpp 60)
sim_scenarios(outage outage.cpp 120)
sim_scenarios(harm harm_scenarios.cpp 120)
sim_scenarios(restart restart_scenarios.cpp 120)
sim_scenarios(lone_host lone_host_scenarios.cpp 120)
sim_scenarios(quorum quorum_scenarios.cpp 60)
sim_scenarios(takeover takeover.cpp 60)
sim_scenarios(cold_start cold_start_scenarios.cpp 120)
sim_scenarios(bmc_lies bmc_lies.cpp 60)
sim_scenarios(wiring wiring_scenarios.cpp 120)
sim_scenarios(outlets outlet_scenarios.cpp 120)
sim_scenarios(sessions session_scenarios.cpp 120)
sim_scenarios(stalls stall_scenarios.cpp 120)
sim_scenarios(guest_store guest_store_scenarios.cpp 120)
sim_scenarios(hang hang_scenarios.cpp 120)
sim_scenarios(rollout rollout.cpp 60)
sim_scenarios(clocks clocks.cpp 120)
sim_scenarios(told told.cpp 120)
sim_scenarios(down_time down_time_scenarios.cpp 120)
sim_scenarios(guard guard.cpp 600)
sim_scenarios(guardian guardian_scenarios.cpp 300)
sim_scenarios(rollback rollback_scenarios.cpp 60)
sim_scenarios(unheard unheard.cpp 60)
sim_scenarios(no_lease no_lease_scenarios.cpp 60)
sim_scenarios(migrations migration_scenarios.cpp 600)
sim_scenarios(domain_migrations domain_migration_scenarios.cpp 900)
sim_scenarios(starts start_scenarios.cpp 120)
sim_scenarios(disk_copy disk_copy_scenarios.cpp 300)
sim_scenarios(commands command_scenarios.cpp 300)
sim_scenarios(budgets budget_scenarios.cpp 120)
sim_scenarios(health health_scenarios.cpp 300)
sim_scenarios(balance balance_scenarios.cpp 300)
sim_scenarios(planner planner_scenarios.cpp 300)
sim_scenarios(shutdown shutdown_scenarios.cpp 60)
sim_scenarios(storage_fence storage_fence_scenarios.cpp 120)
sim_scenarios(nfs_locks nfs_scenarios.cpp 120)
sim_scenarios(replication drbd_scenarios.cpp 120)
sim_scenarios(large large_scenarios.cpp 600)

# Where no product could do better, and the checks once said that it must.
function(sim_no_alarm name seed)
  list(JOIN ARGN "," faults)
  add_test(NAME sim.${name} COMMAND wardom-sim --seed ${seed} --faults ${faults})
  set_tests_properties(sim.${name} PROPERTIES LABELS "sim;fast" TIMEOUT 60)
endfunction()
sim_no_alarm(unprotect_unanswered 101000005 power-cut/1/1/0/100000/4100000
  storage-stall/2/1/0/5000000/1000000 unprotect/1/1/0/5100000/100000
  daemon-kill/2/1/0/5500000/1000000 admin-start/1/1/0/17000000/10000000)
sim_no_alarm(definition_lands_late 101000005 volume-outage/1/1/0/1000000/18000000
  redefine/1/1/0/1100000/100000 storage-stall/2/1/0/1200000/500000
  start-slow/2/1/0/12000000/8000000)
sim_no_alarm(stop_while_served_for_grants "250;--hosts;2" keeper-restart/2/2/0/1641517/256745
  keeper-restart/2/1/0/6181081/134748 keeper-restart/2/2/0/9257342/89000 power-cut/1/2/0/10159298/71000)
sim_no_alarm(stop_as_the_volume_returns 72108570 volume-outage/3/1/0/12212038/3492024)
sim_no_alarm(thaw_as_a_stall_is_reported_over 287004008 storage-stall/1/3/0/1879822/3894695
  storage-stall/2/3/0/1879822/4180000 storage-stall/3/1/0/1879822/16118135 hang/1/1/0/3825429/3054264)
sim_no_alarm(source_left_paused_is_named 310100372 libvirt-hang/2/2/0/5766798/47486827
  hang/2/2/0/7637841/3789000 libvirt-hang/1/1/0/7766765/1705000 cut-all/2/2/0/9432130/19672918
  cut-out/2/1/0/19191761/7159299 hang/2/2/0/24282203/1779889)
sim_no_alarm(wish_lost_in_shutdown 101000020 admin-shutdown/1/1/0/1000000/1000000
  admin-start/1/1/0/2100000/100000 io-errors/1/1/0/2000000/6000000 shutdown/1/1/0/2300000/2000000)
# The only hosts left are one that was proved dead and one that is not in the directory yet.
add_test(NAME sim.new_host_judges_nobody COMMAND wardom-sim --seed 282649 --rollouts
         --faults power-cut/2/1/0/489023/4750000,pull/3/3/0/4701607/59000)
set_tests_properties(sim.new_host_judges_nobody PROPERTIES LABELS "sim;fast" TIMEOUT 60)
# A host that is being added casts a vote, and one whose file still lacks it says that none is left.
add_test(NAME sim.vote_of_a_new_host COMMAND wardom-sim --seed 727473 --rollouts
         --faults cut-all/2/2/0/7863995/2869000,storage-stall/2/2/0/9604690/80000)
# Rings form one after another, and corosync keeps the vote of a stopped daemon through all of them.
add_test(NAME sim.vote_kept_in_sync COMMAND wardom-sim --seed 7002804 --rollouts
         --faults corosync-down/3/3/0/1103210/3075957,cut-all/1/2/0/7595770/2307000)
# A host is upgraded while its keeper has not joined.
add_test(NAME sim.upgrade_before_the_join COMMAND wardom-sim --seed 468432 --upgrades
         --faults hang/3/3/0/1279153/54000,pull/2/3/0/8071110/83000)
# A removed host yields a guest and leaves the directory between two reads by the next decider.
add_test(NAME sim.last_write_of_a_removed_host COMMAND wardom-sim --seed 66501718 --rollouts
         --faults cut-all/2/2/0/1430726/12291751,pull/3/4/0/16901620/97000,pull/2/3/0/22604119/90000)
# The lock's owner is barred by a late command, and reboots: the fence is `intended`, or `lifting`.
add_test(NAME sim.owner_reboots_behind_intended_fence COMMAND wardom-sim --seed 67200705 --ceph
         --faults bmc-unreachable/1/1/0/5085149/3750000,hang/1/1/0/5085149/10803000,power-cut/3/1/0/17508755/92000)
add_test(NAME sim.owner_reboots_behind_lifting_fence COMMAND wardom-sim --seed 67200470 --ceph
         --faults bmc-unreachable/1/1/0/49/3750000,hang/1/1/0/49/4141000,pull/1/1/0/7050083/5407000,reset/3/3/0/8339187/92000)
# A later boot joins before the OSD knows of the fence, and reboots.
add_test(NAME sim.later_boot_is_barred COMMAND wardom-sim --seed 67209404 --ceph
         --faults bmc-unreachable/1/1/0/1763892/7500000,hang/1/1/0/1763892/3386236,osd-cut/1/1/0/2327620/12156004,hang/1/1/0/5356853/3654201,volume-flaps/1/1/0/9022536/79000,pull/2/3/0/11463459/12368251)
# A host whose fence is not lifted yet reads the volume through an OSD that does not know of it.
add_test(NAME sim.listed_host_bars_nobody COMMAND wardom-sim --seed 72109448 --ceph
         --faults bmc-unreachable/2/2/0/1600027/7500000,hang/2/2/0/1600027/7982000,osd-cut/1/1/0/2913652/9053331,bmc-unreachable/1/1/0/8183988/7500000,hang/1/1/0/8183988/7095000,osd-cut/1/1/0/10638769/13033261,pull/3/2/0/18339594/5927000)
# A blocklisted host ends its stale copy while its store stalls, and the guest starts once more.
add_test(NAME sim.last_write_of_a_blocklisted_host COMMAND wardom-sim --seed 286001116 --ceph
         --faults bmc-unreachable/2/2/0/1486679/15000000,hang/2/2/0/1486679/11581649,store-stall/1/3/0/3717392/4728000,libvirt-away/3/1/0/4140249/1355000,store-stall/2/2/0/5303926/13802000)
# A guest is unprotected while it shuts down for a stop.
add_test(NAME sim.unprotect_during_stop COMMAND wardom-sim --seed 72112323 --operations
         --faults reset/4/4/0/11564893/72000,unprotect/5/3/0/12472309/58000,protect/1/3/0/13366689/91000)
# Two hosts refuse a guest for a while, and a rule keeps it from the third.
add_test(NAME sim.refusing_hosts_are_asked_again COMMAND wardom-sim --seed 257 --nfs
         --faults power-cut/2/5/0/3207310/62000,power-cut/3/1/0/6670929/62000,power-cut/1/3/0/7053165/62000,power-cut/2/2/0/8507344/4596915,power-cut/5/4/0/14346003/6989000,power-cut/4/1/0/15098038/7569380)
# The lock's owner is removed from wardom.toml while a candidate fences it.
add_test(NAME sim.fenced_owner_is_removed COMMAND wardom-sim --seed 68000004 --rollouts --ceph)
# A whole domain dies during a migration, and the source boots after the guardian's takeover.
add_test(NAME sim.takeover_during_migration COMMAND wardom-sim --seed 68000004 --domains --operations
         --faults power-cut/1/1/0/2052686/16685558,pull/2/2/0/2687278/17223506)
# The guests of a dead domain wait for their image locks in the guardian's.
add_test(NAME sim.takeover_waits_for_locks COMMAND wardom-sim --seed 10 --hours 0.17 --domains
         --faults power-cut/3/3/3/5467432/19880402,pull/4/4/3/6099709/20223033,image-lock/2/2/3/8144044/37656261)
# They are named from the first moment in which the guardian has them.
add_test(NAME sim.takeover_names_guests COMMAND wardom-sim --seed 162 --hours 0.17 --domains
         --faults power-cut/3/3/0/8279511/12813065,pull/4/3/0/9629774/9146290)
# So is one whose host is proved dead by its new boot, and that is claimed at once.
add_test(NAME sim.start_after_reboot_is_named COMMAND wardom-sim --seed 2082600159 --hours 0.16667
         --faults keeper-stop/2/2/0/1904817/2541000,volume-hold/3/3/1/2655364/2175000,power-cut/1/3/1/3860095/5385668,power-cut/3/3/1/3976806/5189753,image-lock/3/3/1/11325809/39938347,pull/3/2/1/16573998/61000)
# A stop for Pacemaker ends while the volume gives I/O errors.
add_test(NAME sim.stop_in_io_errors COMMAND wardom-sim --seed 78400348 --hours 0.17
         --faults hang/1/3/0/3526049/740000,power-cut/1/4/1/13018182/9602221,cut-all/1/4/1/14092649/182000,fence/4/3/1/15659974/299000,hang/3/5/2/6320747/5550000,reset/2/1/2/6541912/94000,fence/4/2/3/2638996/52000,io-errors/5/2/3/2842012/2581000)
# A guest is killed as its host's lease ends, and yielded much later, while nobody decides.
add_test(NAME sim.late_yield_is_named COMMAND wardom-sim --seed 394 --rollouts
         --faults storage-stall/3/3/0/872325/3972000,power-cut/2/4/0/9722619/74000)
# A host dies with its guest after it was deleted from wardom.toml.
add_test(NAME sim.removed_owner_is_named COMMAND wardom-sim --seed 512 --rollouts)
# A host without wardomd hangs for longer than its vote lasts.
add_test(NAME sim.vote_lapses_in_a_hang COMMAND wardom-sim --seed 669 --rollouts)
set_tests_properties(sim.removed_owner_is_named sim.vote_lapses_in_a_hang
                     sim.late_yield_is_named sim.stop_in_io_errors
                     sim.takeover_names_guests sim.takeover_waits_for_locks
                     sim.start_after_reboot_is_named
                     sim.vote_of_a_new_host sim.vote_kept_in_sync sim.upgrade_before_the_join
                     sim.listed_host_bars_nobody sim.unprotect_during_stop
                     sim.refusing_hosts_are_asked_again sim.last_write_of_a_blocklisted_host
                     sim.owner_reboots_behind_intended_fence sim.owner_reboots_behind_lifting_fence
                     sim.later_boot_is_barred sim.last_write_of_a_removed_host
                     sim.fenced_owner_is_removed sim.takeover_during_migration
                     PROPERTIES LABELS "sim;fast" TIMEOUT 60)

# Bounded in time; `scripts/sim` runs more.
set(SEEDS ${CMAKE_CURRENT_SOURCE_DIR}/seeds.txt)
add_test(NAME sim.seeds COMMAND wardom-sim --seeds 1..100000 --seconds 15)
add_test(NAME sim.five_hosts COMMAND wardom-sim --seeds 1..100000 --hosts 5 --seconds 15)
add_test(NAME sim.many_hosts COMMAND wardom-sim --seeds 1..100000 --hosts 24 --seconds 15)
add_test(NAME sim.rollouts COMMAND wardom-sim --rollouts --seeds 1..100000 --seconds 15)
add_test(NAME sim.upgrades COMMAND wardom-sim --upgrades --seeds 1..100000 --seconds 10)
add_test(NAME sim.operations COMMAND wardom-sim --operations --seeds 1..100000 --seconds 15)
add_test(NAME sim.ceph COMMAND wardom-sim --ceph --seeds 1..100000 --seconds 15)
add_test(NAME sim.nfs COMMAND wardom-sim --nfs --seeds 1..100000 --seconds 10)
add_test(NAME sim.drbd COMMAND wardom-sim --drbd --seeds 1..100000 --seconds 10)
add_test(NAME sim.restarts COMMAND wardom-sim --restarts --seeds 1..100000 --seconds 15)
add_test(NAME sim.long COMMAND wardom-sim --seeds 1..100000 --hours 0.17 --seconds 20)
add_test(NAME sim.domains COMMAND wardom-sim --domains --seeds 1..100000 --hours 0.17 --seconds 15)
add_test(NAME sim.across COMMAND wardom-sim --across --seeds 1..100000 --hours 0.17 --seconds 15)
add_test(NAME sim.domains_operations COMMAND wardom-sim --domains --operations --seeds 1..100000
         --hours 0.17 --seconds 15)
add_test(NAME sim.replay COMMAND wardom-sim --replay ${SEEDS})
add_test(NAME sim.replay_long COMMAND wardom-sim --hours 0.16667
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_long.txt)
add_test(NAME sim.replay_operations COMMAND wardom-sim --operations
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_operations.txt)
add_test(NAME sim.replay_domains_operations COMMAND wardom-sim --domains --operations --hours 0.17
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_domains_operations.txt)
add_test(NAME sim.replay_across COMMAND wardom-sim --across --hours 0.17
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_across.txt)
add_test(NAME sim.replay_ceph COMMAND wardom-sim --ceph
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_ceph.txt)
add_test(NAME sim.replay_drbd COMMAND wardom-sim --drbd
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_drbd.txt)
add_test(NAME sim.replay_rollouts COMMAND wardom-sim --rollouts
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_rollouts.txt)
add_test(NAME sim.replay_restarts COMMAND wardom-sim --restarts
         --replay ${CMAKE_CURRENT_SOURCE_DIR}/seeds_restarts.txt)
add_test(NAME sim.planted COMMAND wardom-sim-planted --planted)
set_tests_properties(sim.drbd sim.replay_drbd sim.nfs sim.seeds sim.five_hosts sim.many_hosts sim.rollouts sim.upgrades sim.long sim.domains sim.replay sim.replay_long sim.planted
                     sim.restarts sim.replay_rollouts sim.ceph sim.replay_ceph sim.operations sim.replay_operations sim.domains_operations
                     sim.across sim.replay_across sim.replay_restarts sim.replay_domains_operations
                     PROPERTIES LABELS "sim;fast" TIMEOUT 300)
set_tests_properties(sim.replay_long PROPERTIES COST 100)  # the longest starts first
scale_timeouts_for_sanitizers()
