add_executable(unit-health-model features/health/health_disk_model_test.cpp
               features/health/health_model_file_test.cpp)
target_link_libraries(unit-health-model PRIVATE wardom_health_model wardom_catch_main)
add_test(NAME unit.health_model COMMAND unit-health-model)
set_tests_properties(unit.health_model PROPERTIES LABELS "unit;fast" TIMEOUT 120)

add_executable(unit-health-learning features/health/health_learning_test.cpp)
target_link_libraries(unit-health-learning PRIVATE wardom_disk_learning wardom_catch_main)
add_test(NAME unit.health_learning COMMAND unit-health-learning)

add_executable(health-generated-site features/health/health_generated_site.cpp)
target_link_libraries(health-generated-site PRIVATE wardom_health_store)
add_test(NAME unit.health_predict COMMAND Python3::Interpreter
         ${CMAKE_CURRENT_SOURCE_DIR}/health_predict.py $<TARGET_FILE:wardom-predict>
         $<TARGET_FILE:health-generated-site>)
set_tests_properties(unit.health_learning unit.health_predict
                     PROPERTIES LABELS "unit;fast" TIMEOUT 300)
