wardom_layer(volume_admin
  SOURCES audit_log.cpp cell_repair.cpp change_lock.cpp describe.cpp host_waiter.cpp lease_times.cpp
          maintenance_hold.cpp move.cpp polling.cpp repair_plan.cpp restore.cpp
          superblock_conflict.cpp volume_change.cpp
  DEPENDS config core disk json proc text wire)
