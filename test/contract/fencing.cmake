find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME contract_fence_wardom COMMAND ${IN_LANES} 3
         ${CMAKE_CURRENT_LIST_DIR}/fence_wardom.py $<TARGET_FILE:fence_wardom>)
set_tests_properties(contract_fence_wardom PROPERTIES LABELS contract TIMEOUT 200 COST 50)
add_test(NAME agents.fence_wardom COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_LIST_DIR}/fence_wardom_fencer.py $<TARGET_FILE:fence_wardom>)
set_tests_properties(agents.fence_wardom PROPERTIES LABELS agents TIMEOUT 300)
add_test(NAME contract_fence_agents COMMAND ${IN_LANES} 3 ${CMAKE_CURRENT_LIST_DIR}/fence_agents.py
         $<TARGET_FILE:fence_wardom> $<TARGET_FILE:wardomctl>)
set_tests_properties(contract_fence_agents PROPERTIES LABELS contract TIMEOUT 300 COST 20)
