# `wardomctl setup`. host/ is what it does on each host; questions and plan touch no host.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
wardom_layer(setup
  SOURCES ${sources}
  DEPENDS ceph config corosync_conf disk doctor guestdisks input json power remote resource_migration
          text tls wire)
target_compile_definitions(wardom_setup PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
