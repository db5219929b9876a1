# What `scripts/bench placement` runs.
add_executable(bench-placement placement.cpp)
target_include_directories(bench-placement PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(bench-placement PRIVATE wardom_core)

# What scripts/benchkit/health_noise.py runs.
add_executable(bench-health-noise health_noise.cpp health_noisy_host.cpp)
target_include_directories(bench-health-noise PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(bench-health-noise PRIVATE wardom_core)
add_test(NAME unit.health_noise COMMAND bench-health-noise 3 2 10 1)
set_tests_properties(unit.health_noise PROPERTIES LABELS "unit;fast" TIMEOUT 120)

# What `scripts/bench health` builds a generated history with.
add_executable(bench-health-history health_history.cpp)
target_link_libraries(bench-health-history PRIVATE wardom_health_store)
