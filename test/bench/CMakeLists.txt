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

# What `scripts/bench balance` runs.
pkg_check_modules(LZMA REQUIRED IMPORTED_TARGET liblzma)
add_executable(bench-balance balance/domain.cpp balance/large_round.cpp balance/main.cpp
               balance/peers.cpp balance/replay.cpp balance/rule.cpp balance/trace.cpp
               balance/wardom_rule.cpp ${CMAKE_SOURCE_DIR}/agents/predict/table_input.cpp)
target_include_directories(bench-balance PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(bench-balance PRIVATE wardom_core wardom_input wardom_json PkgConfig::LZMA)
add_test(NAME unit.balance_replay COMMAND Python3::Interpreter
         ${CMAKE_SOURCE_DIR}/test/unit/balance_replay.py $<TARGET_FILE:bench-balance>)
set_tests_properties(unit.balance_replay PROPERTIES LABELS "unit;fast" TIMEOUT 300)

# The large site of `scripts/lab up --ghost-hosts`. Labs look for it beside the installed programs.
add_library(wardom_ghosts STATIC ghost_site.cpp)
target_include_directories(wardom_ghosts PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(wardom_ghosts PUBLIC wardom_config wardom_wire)
add_executable(wardom-ghosts ghosts_main.cpp)
target_link_libraries(wardom-ghosts PRIVATE wardom_ghosts)
add_dependencies(installed wardom-ghosts)

# What `scripts/bench console` runs for a domain of 128 hosts.
add_executable(bench-domain-view domain_view.cpp)
target_link_libraries(bench-domain-view PRIVATE wardom_features wardom_ghosts wardom_sim)
