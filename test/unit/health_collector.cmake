add_executable(unit-health-collector features/health/health_collector_test.cpp)
target_link_libraries(unit-health-collector PRIVATE wardom_collector wardom_catch_main)
add_test(NAME unit.health_collector COMMAND unit-health-collector)
set_tests_properties(unit.health_collector PROPERTIES LABELS "unit;fast" TIMEOUT 120)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME contract.health_collector
         COMMAND Python3::Interpreter -B ${CMAKE_SOURCE_DIR}/test/contract/health_collector.py
                 $<TARGET_FILE:wardom-health>)
set_tests_properties(contract.health_collector PROPERTIES LABELS "contract;fast" TIMEOUT 300)
