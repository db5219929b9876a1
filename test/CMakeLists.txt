find_package(Catch2 2.13 REQUIRED)
add_library(wardom_catch_main STATIC support/catch_main.cpp)
target_link_libraries(wardom_catch_main PUBLIC Catch2::Catch2)
# Catch's macros take long to optimise, and a suite's own speed does not matter.
target_compile_options(wardom_catch_main PUBLIC -O0)

include(${CMAKE_SOURCE_DIR}/cmake/changed_copies.cmake)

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
