# What is found out before a live migration: of the guest, its target and the link.
wardom_layer(preflight
  SOURCES migration_conditions.cpp
          exchange.cpp guest_look.cpp hindrances.cpp link_look.cpp target_look.cpp
          tpm_look.cpp
  DEPENDS guestxml libvirt needs proc
  LIBRARIES Threads::Threads)
