# What wardomd finds out about its own host and guests, and its adapter that aborts a hung start.
wardom_layer(probe
  SOURCES definition_audit.cpp disk_copies.cpp disk_guard.cpp guest_findings.cpp guest_needs.cpp load.cpp
          need_problems.cpp need_sight.cpp start_aborter.cpp start_guard.cpp system_stop.cpp
          migration_conditions.cpp port_probe.cpp qemu_watch.cpp up_watch.cpp
  DEPENDS config core disk_copy guestdisks libvirt needs port proc
  LIBRARIES Threads::Threads)
