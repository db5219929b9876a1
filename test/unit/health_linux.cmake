add_executable(unit-health-linux features/health/health_linux_drives.cpp
               features/health/health_linux_kernel.cpp)
target_link_libraries(unit-health-linux PRIVATE wardom_health_linux wardom_catch_main)
target_link_options(unit-health-linux PRIVATE LINKER:--wrap=stat,--wrap=stat64)
add_test(NAME unit.health_linux COMMAND unit-health-linux)
set_tests_properties(unit.health_linux PROPERTIES LABELS "unit;fast" TIMEOUT 120)

add_test(NAME unit.health_read COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/health_read.py $<TARGET_FILE:wardom-predict>)
set_tests_properties(unit.health_read PROPERTIES LABELS "unit;fast" TIMEOUT 120)
