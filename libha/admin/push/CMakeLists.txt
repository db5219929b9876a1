# `wardomctl config push`, apart from its command line.
file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
wardom_layer(push
  SOURCES ${sources}
  DEPENDS config control_client corosync_conf disk doctor json remote resource_migration setup text
          wire)
