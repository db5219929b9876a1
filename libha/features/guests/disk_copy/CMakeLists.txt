# The images of a migration that copies storage: which they are, and their files at the target.
pkg_check_modules(LIBVIRT REQUIRED IMPORTED_TARGET libvirt)
wardom_layer(disk_copy SOURCES disk_copies.cpp image_store.cpp survey.cpp volumes.cpp
             DEPENDS core guestdisks guestxml libvirt needs proc LIBRARIES PkgConfig::LIBVIRT)
