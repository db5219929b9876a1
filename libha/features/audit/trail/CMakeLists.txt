# The audit trail's entries, files and messages. Nothing here has a thread; most of it blocks.
find_package(PkgConfig REQUIRED)
pkg_check_modules(AUDIT_SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(AUDIT_SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)

wardom_layer(audit
  SOURCES chain.cpp copies.cpp entry.cpp expiry.cpp folder.cpp journal.cpp line.cpp messages.cpp
          own_chain.cpp query.cpp room.cpp segment_reader.cpp throttle.cpp verify.cpp
  DEPENDS api core input json proc text wire
  LIBRARIES PkgConfig::AUDIT_SODIUM PkgConfig::AUDIT_SYSTEMD)
