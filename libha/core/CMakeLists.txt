# The folders and the order in which they may include one another: README.md.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
wardom_layer(core SOURCES ${sources})
