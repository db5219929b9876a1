add_executable(unit-tls features/migration/tls_setup_test.cpp)
target_link_libraries(unit-tls PRIVATE wardom_tls wardom_catch_main)
add_test(NAME unit.tls COMMAND unit-tls)
set_tests_properties(unit.tls PROPERTIES LABELS "unit;fast" TIMEOUT 120)
