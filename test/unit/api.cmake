# The JSON mapping, the types of the interface, and the table of guest settings.
add_executable(unit-api api/guest_settings_test.cpp api/replies_test.cpp base/json_mapping_test.cpp)
target_compile_definitions(unit-api PRIVATE RELEASED="${CMAKE_SOURCE_DIR}/test/released/")
target_link_libraries(unit-api PRIVATE wardom_control_client wardom_policy wardom_catch_main)
add_test(NAME unit.api COMMAND unit-api)

# The schema, and what is generated from it.
add_test(NAME unit.api.schema COMMAND /usr/bin/python3
         ${CMAKE_CURRENT_SOURCE_DIR}/api/schema_test.py $<TARGET_FILE:wardomctl>)
set_tests_properties(unit.api unit.api.schema PROPERTIES LABELS "unit;fast" TIMEOUT 60)
