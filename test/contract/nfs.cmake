add_executable(nfs_driver nfs_driver.cpp)
target_link_libraries(nfs_driver PRIVATE wardom_nfs)
add_test(NAME contract.nfs
         COMMAND ${CMAKE_CURRENT_LIST_DIR}/nfs_locks.py $<TARGET_FILE:nfs_driver>)
set_tests_properties(contract.nfs PROPERTIES LABELS contract TIMEOUT 120 SKIP_RETURN_CODE 77)
