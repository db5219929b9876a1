# A host's history in SQLite (docs/internals/history.md). libxxhash is used header-only.
pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3>=3.34)
wardom_layer(health_store
  SOURCES answers.cpp archive_follower.cpp database.cpp drive_table.cpp drives.cpp event_table.cpp
          frame.cpp readings.cpp recorder.cpp query_server.cpp salvage.cpp sample_reader.cpp
          sample_tables.cpp schema.cpp size_bound.cpp store.cpp stored_text.cpp
  DEPENDS api control core health_protocol health_query input json proc
  LIBRARIES PkgConfig::SQLITE Threads::Threads)
