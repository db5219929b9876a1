add_executable(unit-storage adapters/nfs_clients_test.cpp adapters/device_stack_test.cpp
               adapters/logical_volumes_test.cpp)
target_link_libraries(unit-storage PRIVATE wardom_disk wardom_nfs wardom_qemu_hook wardom_catch_main)
add_test(NAME unit.storage COMMAND unit-storage)
set_tests_properties(unit.storage PROPERTIES LABELS "unit;fast" TIMEOUT 60)
