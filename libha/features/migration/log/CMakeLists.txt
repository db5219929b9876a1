# What is kept of each migration.
wardom_layer(migration_log
  SOURCES guest_pause.cpp migration_log.cpp migration_record.cpp
  DEPENDS api input json proc runtime
  LIBRARIES Threads::Threads)
