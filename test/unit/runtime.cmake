add_executable(unit-runtime runtime/runtime_key_change.cpp runtime/runtime_pace.cpp
               runtime/runtime_peer_clocks.cpp runtime/runtime_record_book.cpp)
target_link_libraries(unit-runtime PRIVATE wardom_runtime wardom_catch_main)
add_test(NAME unit.runtime COMMAND unit-runtime)
set_tests_properties(unit.runtime PROPERTIES LABELS "unit;fast" TIMEOUT 60)

add_executable(unit-journal adapters/journal_file_test.cpp)
target_link_libraries(unit-journal PRIVATE wardom_journal wardom_catch_main)
add_test(NAME unit.journal COMMAND unit-journal)
set_tests_properties(unit.journal PROPERTIES LABELS "unit;fast" TIMEOUT 60)
