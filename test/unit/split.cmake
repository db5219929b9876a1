add_executable(unit-split split/split_division.cpp split/split_site.cpp)
target_link_libraries(unit-split PRIVATE wardom_split wardom_catch_main)
add_test(NAME unit.split COMMAND unit-split)
add_test(NAME unit.split.program COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/tree_split.py $<TARGET_FILE:wardom-split>)
set_tests_properties(unit.split unit.split.program PROPERTIES LABELS "unit;fast" TIMEOUT 60)
add_test(NAME unit.split.saved_files COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/saved_files.py $<TARGET_FILE:wardom-split> $<TARGET_FILE:wardomctl>)
set_tests_properties(unit.split.saved_files PROPERTIES LABELS "unit;fast" TIMEOUT 300)
