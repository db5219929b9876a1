find_package(pugixml REQUIRED)
# The same build of it as guestxml links.
set(pugixml pugixml::pugixml)
if(TARGET pugixml::static)
  set(pugixml pugixml::static)
endif()
wardom_layer(health_remedies
  SOURCES libvirt_jobs.cpp libvirt_remedy.cpp libvirt_unit.cpp nova_api.cpp nova_evacuation.cpp
          nova_remedy.cpp remedies.cpp remedy_thread.cpp restart_log.cpp restart_policy.cpp
          stuck_threads.cpp
  DEPENDS config core health_protocol input json proc report text
  LIBRARIES ${pugixml} Threads::Threads)
