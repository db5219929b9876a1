# Decisions as readable scripts; `golden-core --rewrite FILE` puts down what comes out now.
add_executable(golden-core core/main.cpp core/script.cpp)
target_include_directories(golden-core PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(golden-core PRIVATE wardom_core)
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/core/*.script)
add_test(NAME golden.core COMMAND golden-core ${scripts})
set_tests_properties(golden.core PROPERTIES LABELS "golden;fast" TIMEOUT 60)
scale_timeouts_for_sanitizers()
