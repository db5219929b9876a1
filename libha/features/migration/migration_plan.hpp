// The outcome of the check before a live migration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/migrations.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/migration/estimate.hpp"
#include "libha/features/migration/preflight/findings.hpp"

namespace wardom::daemon {

struct MigrationAsk {
  GuestId guest;
  HostId to{kNoHost};  // kNoHost: the planner chooses
  core::MigrationMode mode{core::MigrationMode::automatic};
  bool copy_storage{false};
  std::optional<Duration> max_pause{};
  std::uint64_t rate_mib{0};  // the request's own limit; 0: none
  bool dry_run{false};        // it may take a few seconds, to measure the dirty rate and the link
  // Pacemaker has chosen by its own rules: Wardom's rules and reserves are then only remarks.
  core::MigrationCause cause{core::MigrationCause::command};
  core::MigrationOverrides overrides{};
  bool home{false};  // `to` is where it was taken over from; any other host of that domain will do
};

struct PlannedTarget {
  HostId host;
  std::string name;
};

struct ExcludedHost {
  std::string name;
  preflight::Finding finding;
};

// Where the link's rate comes from.
enum class RateSource : std::uint8_t { migrations, probe, configured, interface, assumed };
BOOST_DESCRIBE_ENUM(RateSource, migrations, probe, configured, interface, assumed)

struct MigrationPlan {
  std::string name;  // of the guest
  std::string from;
  preflight::Findings findings{};
  int exit_code{kDone};
  // In the planner's order. The first one's libvirtd has been asked.
  std::vector<PlannedTarget> targets{};
  std::string why_target{};  // the planner's reason for the first
  std::vector<ExcludedHost> excluded{};
  // For core::MigrateGuest: the cause, the method, the pause budget, whether post-copy may follow,
  // and the disks to copy. The queue chooses the link and the rate when the job begins.
  core::MigrationSpec spec{};
  Link link{Link::storage};
  bool encrypted{false};
  core::MigrationSize size{};
  RateSource rate_source{RateSource::assumed};
  std::optional<core::MigrationEstimate> estimate{};  // nullopt: it is refused

  bool possible() const { return findings.refusals.empty(); }
  // The first refusal sets the exit code.
  void refuse(preflight::Finding finding, int code = kFailed);
  // For core::MigrateGuest::other_targets.
  std::vector<HostId> other_targets() const;
};

api::MigrationDryRun dry_run_of(const MigrationPlan& plan);
// The refusals with their remedies, for an error.
std::string refusal_text(const MigrationPlan& plan);
// The remarks with their remedies, for a warning, but for kToleranceFinding; empty: there are none.
std::string remark_text(const MigrationPlan& plan);

}  // namespace wardom::daemon
