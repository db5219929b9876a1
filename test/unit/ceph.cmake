add_executable(unit-ceph adapters/ceph_test.cpp)
target_link_libraries(unit-ceph PRIVATE wardom_ceph wardom_guestdisks wardom_setup wardom_catch_main)
add_test(NAME unit.ceph COMMAND unit-ceph)
set_tests_properties(unit.ceph PROPERTIES LABELS "unit;fast" TIMEOUT 60)
