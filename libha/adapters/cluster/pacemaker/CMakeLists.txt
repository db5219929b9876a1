# What Pacemaker's own libraries know. They load glib, libxml2 and GnuTLS, which takes milliseconds:
# the resource agents and the libvirt hook never link them.
pkg_check_modules(PACEMAKER REQUIRED IMPORTED_TARGET pacemaker pacemaker-fencing)
wardom_layer(pacemaker SOURCES cluster_nodes.cpp controller.cpp fencer.cpp values.cpp
             DEPENDS corosync_conf nodes proc
             LIBRARIES PkgConfig::PACEMAKER Threads::Threads)
