# Wardom's programs and its simulator as the next release of Wardom might be: they speak one format
# level more.
find_package(CLI11 REQUIRED)
find_package(pugixml REQUIRED)
find_package(Threads REQUIRED)
wardom_changed_copies(COPIES next make_next.py)
add_library(wardom_next_wire OBJECT ${COPIES})
target_link_libraries(wardom_next_wire PRIVATE wardom_wire)

# For test/lab/test_scenarios_upgrade.py: each program's own objects, linked anew.
foreach(program wardomd wardom-keeper wardomctl)
  if(TARGET ${program})
    get_target_property(libraries ${program} LINK_LIBRARIES)
    add_executable(${program}-next $<TARGET_OBJECTS:${program}> $<TARGET_OBJECTS:wardom_next_wire>)
    target_link_libraries(${program}-next PRIVATE ${libraries})
    set_target_properties(${program}-next PROPERTIES LINKER_LANGUAGE CXX)
  endif()
endforeach()

# Hosts of both releases in one simulated domain: upgraded, and set back, while faults strike.
add_executable(wardom-sim-next $<TARGET_OBJECTS:wardom-sim> $<TARGET_OBJECTS:wardom_next_wire>)
target_link_libraries(wardom-sim-next PRIVATE wardom_sim wardom_json)
# 874: a host that stays up without guests gets a new keeper, which has to find out that none is left.
add_test(NAME sim.next_replay COMMAND wardom-sim-next --upgrades --seed 874)
add_test(NAME sim.next COMMAND wardom-sim-next --upgrades --seeds 1..100000 --seconds 15)
set_tests_properties(sim.next sim.next_replay PROPERTIES LABELS "sim;fast" TIMEOUT 300)
# The same scenarios for the rise to this build's own level.
add_library(wardom_upgrade_scenarios OBJECT upgrade_scenarios.cpp)
target_link_libraries(wardom_upgrade_scenarios PUBLIC wardom_catalogue wardom_sim wardom_catch_main)
foreach(name rise upgrade)
  add_executable(sim-${name})
  target_link_libraries(sim-${name} PRIVATE wardom_upgrade_scenarios)
  add_test(NAME sim.${name} COMMAND sim-${name})
  set_tests_properties(sim.${name} PROPERTIES LABELS "sim;fast" TIMEOUT 120)
endforeach()
target_sources(sim-upgrade PRIVATE $<TARGET_OBJECTS:wardom_next_wire>)
