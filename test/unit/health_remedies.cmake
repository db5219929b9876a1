find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_executable(unit-health-remedies features/health/health_remedies_libvirt.cpp
               features/health/health_remedies_nova.cpp)
target_link_libraries(unit-health-remedies PRIVATE wardom_health_remedies wardom_catch_main
                      Threads::Threads)
target_compile_definitions(unit-health-remedies PRIVATE PYTHON="${Python3_EXECUTABLE}"
  NOVA_STAND_IN="${CMAKE_SOURCE_DIR}/test/support/nova_stand_in.py")
add_test(NAME unit.health_remedies COMMAND unit-health-remedies)
set_tests_properties(unit.health_remedies PROPERTIES LABELS "unit;fast" TIMEOUT 200)

# By `scripts/test nova`, which installs what it needs.
add_executable(nova_api ${CMAKE_SOURCE_DIR}/test/contract/nova_contract.cpp)
target_link_libraries(nova_api PRIVATE wardom_health_remedies wardom_catch_main Threads::Threads)
target_compile_definitions(nova_api PRIVATE DEBIANS_PYTHON="/usr/bin/python3"
  NOVA_SITE="${CMAKE_SOURCE_DIR}/test/support/nova_site.py")
add_test(NAME nova.api COMMAND nova_api)
set_tests_properties(nova.api PROPERTIES LABELS nova TIMEOUT 600)
