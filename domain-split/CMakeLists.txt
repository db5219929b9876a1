find_package(CLI11 REQUIRED)

# The library is pure; tests link it too.
add_library(wardom_split STATIC files.cpp grouping.cpp losses.cpp move.cpp names.cpp report.cpp
                                review.cpp ring.cpp sheet.cpp sheet_header.cpp site.cpp
                                sizes.cpp split.cpp unlike.cpp)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/wardom-split)
file(MAKE_DIRECTORY ${root})
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/domain-split SYMBOLIC)
target_include_directories(wardom_split PUBLIC ${root})
target_link_libraries(wardom_split PUBLIC wardom_config wardom_corosync_conf wardom_input wardom_json
                                          wardom_text)

add_executable(wardom-split main.cpp write.cpp)
target_compile_definitions(wardom-split PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardom-split PRIVATE wardom_split wardom_proc CLI11::CLI11)
