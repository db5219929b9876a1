# The only program that links Ceph's libraries. It is left out where they are not installed.
find_library(RADOS_LIBRARY rados)
find_library(RBD_LIBRARY rbd)
find_path(RBD_HEADERS rbd/librbd.h)
if(NOT RADOS_LIBRARY OR NOT RBD_LIBRARY OR NOT RBD_HEADERS)
  message(STATUS "wardom-ceph is not built: librados-dev and librbd-dev are missing")
  return()
endif()

add_executable(wardom-ceph main.cpp blocklist.cpp cluster.cpp image.cpp map_volume.cpp requests.cpp)
set(root ${CMAKE_BINARY_DIR}/layers/wardom-ceph)
file(MAKE_DIRECTORY ${root}/agents)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/agents/ceph SYMBOLIC)
target_include_directories(wardom-ceph PRIVATE ${root})
target_link_libraries(wardom-ceph PRIVATE wardom_ceph wardom_wire ${RBD_LIBRARY} ${RADOS_LIBRARY}
                                          Threads::Threads)
