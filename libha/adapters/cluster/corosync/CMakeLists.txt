pkg_check_modules(COROSYNC REQUIRED IMPORTED_TARGET libcpg libquorum libvotequorum libcmap
                  libcfg libcorosync_common)
wardom_layer(corosync SOURCES adapter_thread.cpp cmap_handles.cpp corosync_ring.cpp ring_hurry.cpp
                              device_registrar.cpp votequorum_device.cpp node_list_watch.cpp
             DEPENDS core corosync_conf port proc LIBRARIES PkgConfig::COROSYNC Threads::Threads)
