# Wardom uses only Boost's headers, so an unpacked release will do.
set(WARDOM_BOOST_MINIMUM 1.81)

find_path(Boost_INCLUDE_DIR boost/version.hpp DOC "The directory that holds boost/version.hpp")
set(boost_found "none was found")
set(boost_version 0)
if(EXISTS "${Boost_INCLUDE_DIR}/boost/version.hpp")
  file(READ "${Boost_INCLUDE_DIR}/boost/version.hpp" boost_header)
  if(boost_header MATCHES "#define BOOST_LIB_VERSION \"([0-9]+)_([0-9]+)")
    set(boost_version ${CMAKE_MATCH_1}.${CMAKE_MATCH_2})
    set(boost_found "${Boost_INCLUDE_DIR} has ${boost_version}")
  endif()
endif()
if(boost_version VERSION_LESS WARDOM_BOOST_MINIMUM)
  unset(Boost_INCLUDE_DIR CACHE)  # the next run looks again
  message(FATAL_ERROR
          "Wardom needs the headers of Boost ${WARDOM_BOOST_MINIMUM} or later, and ${boost_found}. "
          "Install them (Debian: `scripts/install-deps build`), or unpack a release of Boost and "
          "name its directory with -DBoost_INCLUDE_DIR=DIR.")
endif()
include_directories(SYSTEM ${Boost_INCLUDE_DIR})
