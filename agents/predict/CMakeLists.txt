find_package(CLI11 REQUIRED)

add_executable(wardom-predict main.cpp)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/wardom-predict)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/predict SYMBOLIC)
target_include_directories(wardom-predict PRIVATE ${root})
target_compile_definitions(wardom-predict PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardom-predict PRIVATE wardom_core wardom_json wardom_text CLI11::CLI11)
