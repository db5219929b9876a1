# The oldest compilers that build Wardom. Clang serves the fuzzers, with GCC's standard library.
set(WARDOM_GNU_MINIMUM 16)
set(WARDOM_Clang_MINIMUM 22)

set(minimum ${WARDOM_${CMAKE_CXX_COMPILER_ID}_MINIMUM})
if(NOT minimum OR CMAKE_CXX_COMPILER_VERSION VERSION_LESS minimum)
  message(FATAL_ERROR
          "Wardom needs GCC ${WARDOM_GNU_MINIMUM} or later, and ${CMAKE_CXX_COMPILER} is "
          "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}. Put a newer one first on PATH "
          "(`scripts/toolchain --help` says how), remove ${CMAKE_BINARY_DIR}, and configure again.")
endif()

# Defaults of Debian's GCC that others lack. A package of debug symbols needs the id.
add_link_options(LINKER:--as-needed,--build-id)

# A timeout must not grow when the wall clock is set back. A libstdc++ that was configured for a
# glibc before 2.30, as conda-forge's is, waits by that clock unless it is told of the newer calls.
include(CheckCXXSymbolExists)
foreach(call COND_CLOCKWAIT MUTEX_CLOCKLOCK RWLOCK_CLOCKLOCK)
  check_cxx_symbol_exists(_GLIBCXX_USE_PTHREAD_${call} version WARDOM_HAS_${call})
  if(NOT WARDOM_HAS_${call})
    add_compile_definitions(_GLIBCXX_USE_PTHREAD_${call}=1)
  endif()
endforeach()
