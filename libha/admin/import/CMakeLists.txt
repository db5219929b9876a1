# Pacemaker's configuration, and what `wardomctl import` makes of its VirtualDomain resources.
find_package(pugixml REQUIRED)
wardom_layer(import
  SOURCES cib.cpp cib_limits.cpp import_checks.cpp virtualdomain.cpp
  DEPENDS control_client guestxml input json pacemaker proc resource_migration text)
target_link_libraries(wardom_import PUBLIC pugixml::pugixml)
