# Precompiled headers for builds that compile file by file: the standard library and Catch take
# longer to parse than most of our sources. Call it once all targets exist.
function(wardom_precompile)
  set(standard <algorithm> <array> <chrono> <cstdint> <functional> <map> <memory> <optional> <set>
               <span> <string> <string_view> <variant> <vector>)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(precompiled_standard OBJECT ${CMAKE_BINARY_DIR}/empty.cpp)
  target_precompile_headers(precompiled_standard PRIVATE ${standard})
  if(TARGET wardom_catch_main)
    add_library(precompiled_catch OBJECT ${CMAKE_BINARY_DIR}/empty.cpp)
    target_compile_options(precompiled_catch PRIVATE -O0)
    target_precompile_headers(precompiled_catch PRIVATE ${standard} <catch2/catch.hpp>)
  endif()

  set(folders ${CMAKE_SOURCE_DIR})
  while(folders)
    list(POP_FRONT folders folder)
    get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
    list(APPEND folders ${below})
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    # Corosync's and Pacemaker's libraries define _REENTRANT, with which GCC refuses the header.
    list(FILTER targets EXCLUDE REGEX "^(precompiled_.*|wardom_(catch_main|corosync|pacemaker))$")
    foreach(target ${targets})
      get_target_property(type ${target} TYPE)
      get_target_property(libraries ${target} LINK_LIBRARIES)
      if(type MATCHES "^(INTERFACE_LIBRARY|MODULE_LIBRARY|UTILITY)$"
         OR Catch2::Catch2 IN_LIST libraries)
        continue()  # nothing to compile, other flags, or Catch configured for a main() of its own
      elseif(wardom_catch_main IN_LIST libraries)
        target_precompile_headers(${target} REUSE_FROM precompiled_catch)
      else()
        target_precompile_headers(${target} REUSE_FROM precompiled_standard)
      endif()
    endforeach()
  endwhile()
endfunction()
