# What Pacemaker's own library knows. It loads glib, libxml2 and GnuTLS, which takes milliseconds:
# the resource agents and the libvirt hook never link it.
pkg_check_modules(PACEMAKER REQUIRED IMPORTED_TARGET pacemaker)
wardom_layer(pacemaker SOURCES controller.cpp values.cpp
             LIBRARIES PkgConfig::PACEMAKER Threads::Threads)
