// The fields of the request "guest-migrate". Pure.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/migration/estimate.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::daemon {

inline constexpr Duration kMostMigrationTimeout = std::chrono::hours{24};
inline constexpr std::int64_t kMostMigrationBandwidthMib = std::int64_t{1024} * 1024;

// Of `wardomctl balance apply`.
struct PlannedMove {
  std::string from;  // where the plan has the guest
  std::string why;
};

struct MigrationRequest {
  std::string guest;
  std::string to;  // empty: any host
  // The client's choice. One that gives it asks again by "migration-wait" when `wait` is over.
  std::string id;
  bool by_pacemaker{false};  // `to` is Pacemaker's name of a node
  core::MigrationMode mode{core::MigrationMode::automatic};
  std::optional<Duration> max_pause{};
  std::uint64_t bandwidth_mib{0};  // 0: no limit of its own
  bool copy_storage{false};
  bool dry_run{false};
  bool detach{false};
  bool in_window{false};
  Duration wait{};  // for the answer: "patience_ms"
  // Of the migration: "timeout_ms", and without that `wait`. None: "auto", by the guest's size.
  std::optional<Duration> timeout{};
  core::MigrationOverrides overrides{};
  std::optional<PlannedMove> balance{};
};

// Error: which field is wrong, and what it takes.
Result<MigrationRequest> read_migration_request(const boost::json::object& request);

// Far above what a migration of `size_mib` takes, throttled and behind `under_way` others from its
// host: one that does not converge is ended by its steering long before.
Duration automatic_timeout(const MigrationRequest& request, const core::MigrationPolicy& policy,
                           std::uint64_t size_mib, std::size_t under_way);

}  // namespace wardom::daemon
