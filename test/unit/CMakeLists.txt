foreach(part wire core runtime proc config ipmi net libvirt corosync disk volume_admin keeper views control needs report split doctor tls)
  include(${CMAKE_CURRENT_SOURCE_DIR}/${part}.cmake OPTIONAL)
endforeach()
