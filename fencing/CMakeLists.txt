add_executable(fence_wardom main.cpp actions.cpp bmcs.cpp metadata.cpp parameters.cpp said.cpp
                            bmc_check.cpp slots.cpp)
target_sources(fence_wardom PRIVATE outlets.cpp)
target_link_libraries(fence_wardom PRIVATE wardom_catalogue wardom_fence_agent)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/fence_wardom)
file(MAKE_DIRECTORY ${root})
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/fencing SYMBOLIC)
target_include_directories(fence_wardom PRIVATE ${root})
target_compile_definitions(fence_wardom PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(fence_wardom PRIVATE wardom_config wardom_control_client wardom_json wardom_power
                                           wardom_disk wardom_text Threads::Threads)
target_link_libraries(fence_wardom PRIVATE wardom_nodes wardom_pacemaker)
