find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(power_driver ${CMAKE_CURRENT_LIST_DIR}/power_driver.cpp)
target_link_libraries(power_driver PRIVATE wardom_power)
add_test(NAME contract_redfish COMMAND ${IN_LANES} 3 ${CMAKE_CURRENT_LIST_DIR}/redfish.py
         $<TARGET_FILE:power_driver> $<TARGET_FILE:fence_wardom> $<TARGET_FILE:wardomctl>)
set_tests_properties(contract_redfish PROPERTIES LABELS contract TIMEOUT 200 COST 30)
