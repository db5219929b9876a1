# The files on its own host that wardomd changes.
wardom_layer(host_files
  SOURCES device_files.cpp key_files.cpp protected_list.cpp
  DEPENDS config corosync_conf proc runtime)
