// What the migration queue has to know of this host: the speed of its links, and its time zone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::daemon {

// MiB/s of the interface that has this address. 0: there is none, or its driver reports no speed.
std::uint32_t interface_rate_mib(const std::string& address);

// By this process's time zone, with its next change of offset if that comes within eight days.
core::LocalClock read_local_clock(WallTime now);

class MigrationConditionsWatch {
 public:
  MigrationConditionsWatch(std::string mgmt_address, std::string storage_address)
      : mgmt_address_(std::move(mgmt_address)), storage_address_(std::move(storage_address)) {}

  // True once every few seconds. The loop's thread.
  bool due(Instant now);
  // nullopt: as last time. May block while the kernel reconfigures a network, so it belongs on one
  // other thread.
  std::optional<core::MigrationConditions> read_changes(WallTime now);

 private:
  const std::string mgmt_address_;
  const std::string storage_address_;
  Instant next_;
  core::MigrationConditions told_;
};

}  // namespace wardom::daemon
