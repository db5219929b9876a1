# What systemd and Prometheus expect of the daemons.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME contract.readiness
         COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_LIST_DIR}/readiness.py
                 ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} 212e04c)
set_tests_properties(contract.readiness PROPERTIES
                     ENVIRONMENT PYTHONPATH=${CMAKE_SOURCE_DIR}/test/released)
add_test(NAME contract.alert_rules
         COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_LIST_DIR}/alert_rules.py)
set_tests_properties(contract.readiness contract.alert_rules PROPERTIES
                     LABELS "contract;fast" TIMEOUT 120 SKIP_RETURN_CODE 77)
