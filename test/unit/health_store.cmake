# The history: its store, the requests for it, and `wardomctl history`.
add_executable(unit-health-store features/health/health_store_samples.cpp
               features/health/health_store_events.cpp features/health/health_store_troubles.cpp)
target_link_libraries(unit-health-store PRIVATE wardom_health_store wardom_control_client
                      wardom_catch_main)
target_compile_definitions(unit-health-store PRIVATE
                           WARDOM_RELEASED_DIR="${CMAKE_SOURCE_DIR}/test/released/212e04c")
add_test(NAME unit.health_store COMMAND unit-health-store)
set_tests_properties(unit.health_store PROPERTIES LABELS "unit;fast" TIMEOUT 300)

add_test(NAME unit.health_history_command COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/health_history_command.py $<TARGET_FILE:wardomctl>
         $<TARGET_FILE:bench-health-history>)
set_tests_properties(unit.health_history_command PROPERTIES LABELS "unit;fast" TIMEOUT 300)
