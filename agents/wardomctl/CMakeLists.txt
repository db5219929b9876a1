find_package(CLI11 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(ncursesw REQUIRED ncursesw)

file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
add_executable(wardomctl ${sources})
# curses.h has macros with common names.
set_source_files_properties(top/screen.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
set(root ${CMAKE_BINARY_DIR}/layers/wardomctl)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/wardomctl SYMBOLIC)
target_include_directories(wardomctl PRIVATE ${root})
target_compile_definitions(wardomctl PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardomctl PRIVATE wardom_audit wardom_backup wardom_doctor wardom_health_store
                      wardom_host_admin wardom_import wardom_outlets wardom_push wardom_quorum_rollout
                      wardom_schema wardom_setup wardom_site wardom_tls wardom_volume_admin
                      CLI11::CLI11 ${ncursesw_LIBRARIES})
