add_executable(test_wire wire/wire_bytes.cpp wire/wire_beat.cpp wire/wire_block.cpp
               wire/wire_keeper_protocol.cpp wire/wire_balance_records.cpp
               wire/wire_health_records.cpp wire/wire_layout.cpp wire/wire_migration_budgets.cpp
               wire/wire_records.cpp)
target_include_directories(test_wire PRIVATE ${CMAKE_CURRENT_LIST_DIR})
target_link_libraries(test_wire PRIVATE wardom_wire wardom_port wardom_catch_main)
add_test(NAME unit.wire COMMAND test_wire)
