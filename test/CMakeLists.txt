find_package(Catch2 2.13 REQUIRED)
if(MOLD)
  add_link_options(-fuse-ld=mold)
endif()
add_library(wardom_catch_main STATIC support/catch_main.cpp)
target_link_libraries(wardom_catch_main PUBLIC Catch2::Catch2)
# Catch's macros take long to optimise, and a suite's own speed does not matter.
target_compile_options(wardom_catch_main PUBLIC -O0)

include(${CMAKE_SOURCE_DIR}/cmake/changed_copies.cmake)

set(IN_LANES ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/support/in_lanes.py)

foreach(part unit golden contract fuzz vm bench)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
add_subdirectory(sim)
add_subdirectory(models)
add_subdirectory(next)
add_subdirectory(package)
add_subdirectory(released)
