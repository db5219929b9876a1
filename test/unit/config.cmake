
add_executable(config_test config/config_access_test.cpp config/config_file.cpp
               config/config_values.cpp config/config_secrets.cpp config/config_timing.cpp
               config/config_health_test.cpp config/config_balance_test.cpp)
target_link_libraries(config_test PRIVATE wardom_config wardom_catch_main)
add_test(NAME unit.config COMMAND config_test)
set_tests_properties(unit.config PROPERTIES LABELS "unit;fast" TIMEOUT 60)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME golden.wardomctl COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_wardomctl.py $<TARGET_FILE:wardomctl>)
set_tests_properties(golden.wardomctl PROPERTIES LABELS "golden;fast" TIMEOUT 300)
add_test(NAME unit.wardomctl.volume COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_volume.py $<TARGET_FILE:wardomctl>)
add_test(NAME unit.wardomctl.quorum COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_quorum.py $<TARGET_FILE:wardomctl>)
add_test(NAME unit.wardomctl.import COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_import.py $<TARGET_FILE:wardomctl>)
set_tests_properties(unit.wardomctl.volume unit.wardomctl.quorum unit.wardomctl.import PROPERTIES LABELS "unit;fast" TIMEOUT 120)
add_test(NAME unit.wardomctl.import_checks COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_import_checks.py $<TARGET_FILE:wardomctl>)
set_tests_properties(unit.wardomctl.import_checks PROPERTIES LABELS "unit;fast" TIMEOUT 120)
add_test(NAME unit.wardomctl.balance COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/balance_command.py $<TARGET_FILE:wardomctl>)
set_tests_properties(unit.wardomctl.balance PROPERTIES LABELS "unit;fast" TIMEOUT 120)
set_tests_properties(unit.wardomctl.volume PROPERTIES COST 50 TIMEOUT 400)

# The rules of the tree, and the proof that each of them can fail.
add_test(NAME tree.layers COMMAND Python3::Interpreter ${CMAKE_SOURCE_DIR}/scripts/check-layers)
add_test(NAME tree.layers_can_fail COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_layers.py ${CMAKE_SOURCE_DIR})
# The faults of a chaos run, and its judgement.
add_test(NAME tree.chaos COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_chaos.py ${CMAKE_SOURCE_DIR})
add_test(NAME tree.areas COMMAND Python3::Interpreter
         ${CMAKE_SOURCE_DIR}/scripts/test-areas check ${CMAKE_BINARY_DIR})
set_tests_properties(tree.layers tree.layers_can_fail tree.chaos tree.areas PROPERTIES LABELS "unit;fast" TIMEOUT 180)
# The words of problems, and the commands that messages print.
add_test(NAME golden.catalogue.wardomctl COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_catalogue.py $<TARGET_FILE:wardomctl>)
set_tests_properties(golden.catalogue.wardomctl PROPERTIES LABELS "golden;fast" TIMEOUT 300)
# The links and paths in the manual.
add_test(NAME tree.docs COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tree_docs.py)
add_test(NAME tree.pipes COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tree_pipes.py)
add_test(NAME tree.test_all COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tree_test_all.py)
add_test(NAME tree.lanes COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tree_lanes.py)
add_test(NAME tree.no_harm COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tree_no_harm.py)
set_tests_properties(tree.docs tree.lanes tree.no_harm tree.pipes tree.test_all
                     PROPERTIES LABELS "unit;fast" TIMEOUT 60)

add_test(NAME tree.packaging COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_packaging.py ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR})
add_test(NAME tree.toolchain COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_toolchain.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
set_tests_properties(tree.packaging tree.toolchain PROPERTIES LABELS "unit;fast" TIMEOUT 120)

# What is installed as an example must be good.
add_test(NAME unit.config_example
         COMMAND wardomctl config check ${CMAKE_SOURCE_DIR}/packaging/wardom.toml.example)
set_tests_properties(unit.config_example PROPERTIES LABELS "unit;fast" TIMEOUT 10
                     PASS_REGULAR_EXPRESSION "good; cluster lab, 1 domain, 3 hosts")
