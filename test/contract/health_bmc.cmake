find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(health_bmc_driver ${CMAKE_CURRENT_LIST_DIR}/health_bmc_driver.cpp)
target_link_libraries(health_bmc_driver PRIVATE wardom_health_bmc wardom_health_linux)
add_dependencies(health_bmc_driver wardom-health)
foreach(part ipmi redfish captures)
  add_test(NAME contract_health_bmc_${part} COMMAND Python3::Interpreter -B
           ${CMAKE_CURRENT_LIST_DIR}/health_bmc_${part}.py $<TARGET_FILE:health_bmc_driver>)
  set_tests_properties(contract_health_bmc_${part} PROPERTIES LABELS contract TIMEOUT 300)
endforeach()
