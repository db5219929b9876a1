cmake_minimum_required(VERSION 4.4)
project(wardom VERSION 0.3.0 LANGUAGES CXX)

include(cmake/compiler.cmake)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a scanned file joins no unity build
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

option(WARDOM_TESTS "Build the tests" ON)
option(WARDOM_FUZZ "Build libFuzzer targets instead of their replay mains (needs clang)" OFF)
option(WARDOM_FRAME_POINTERS "Keep frame pointers, for profilers" ON)
option(WARDOM_PRECOMPILE "Precompile the headers of the standard library and of Catch" OFF)
set(WARDOM_SANITIZE "" CACHE STRING "Sanitizers, as for -fsanitize=")

# Two checkouts of one state share what is cached: nothing that is compiled depends on where it lies.
find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=true
      "CCACHE_IGNOREOPTIONS=-ffile-prefix-map=*"
      CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion -Werror
                    $<$<BOOL:${WARDOM_FRAME_POINTERS}>:-fno-omit-frame-pointer>
                    -ffile-prefix-map=${CMAKE_SOURCE_DIR}/=)
# Each new compiler has new warnings, which must not keep its users from building.
if(NOT (CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION MATCHES "^16\\."))
  add_compile_options(-Wno-error)
endif()
# Most of the time for one file goes into the headers of the standard library and of Boost. So a
# release compiles each target as one unit, and a program keeps of a layer only what it calls.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
add_compile_options(-ffunction-sections -fdata-sections)
add_link_options(-Wl,--gc-sections)
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  add_compile_options(-Wno-subobject-linkage)  # takes each file of such a unit for a header
endif()
if(WARDOM_SANITIZE)
  # Instrumented code gives GCC false warnings about the standard library.
  add_compile_options(-fsanitize=${WARDOM_SANITIZE} -fno-sanitize-recover=undefined -Wno-error)
  add_link_options(-fsanitize=${WARDOM_SANITIZE})
else()
  # The hosts' libstdc++ is older than the compiler's, so each program has its own. It is not
  # exported: the system's C++ libraries, such as librados, keep the one that they were built for.
  add_link_options(-static-libstdc++ LINKER:--exclude-libs,libstdc++.a)
  # Their libgcc_s lacks arithmetic that std::format uses. libgcc.a has it, and no unwinder.
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lgcc")
endif()

# mold links in a tenth of the time. What a release installs is linked by the system's linker.
find_program(MOLD mold)
# Debian 13's mold cannot read the script by which GCC links libatomic, and nothing needs it.
set(WARDOM_MOLD_OPTIONS -fuse-ld=mold $<$<CXX_COMPILER_ID:GNU>:-fno-link-libatomic>)
if(MOLD AND NOT CMAKE_UNITY_BUILD)
  add_link_options(${WARDOM_MOLD_OPTIONS})
endif()

include(cmake/boost.cmake)
include(cmake/layers.cmake)

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

enable_testing()
add_subdirectory(libha)
add_subdirectory(agents)
add_subdirectory(fencing)
add_subdirectory(domain-split)
add_subdirectory(ocf)
add_subdirectory(packaging)
if(WARDOM_TESTS)
  add_subdirectory(test)
endif()
if(WARDOM_PRECOMPILE)
  include(cmake/precompiled.cmake)
  wardom_precompile()
endif()
