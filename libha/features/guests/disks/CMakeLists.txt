find_package(pugixml REQUIRED)
# The libvirt hook links this statically, as it does guestxml.
set(pugixml pugixml::pugixml)
if(TARGET pugixml::static)
  set(pugixml pugixml::static)
endif()
wardom_layer(guestdisks SOURCES block_identity.cpp disk_keys.cpp disk_list.cpp disk_seniority.cpp
                                file_identity.cpp guest_copy.cpp guest_disks.cpp left_images.cpp
                                resolve.cpp shared_images.cpp
             DEPENDS core guestxml proc text LIBRARIES ${pugixml} Threads::Threads)
