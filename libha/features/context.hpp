// What every feature may read of the daemon.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/adapters/cluster/nodes/node_map.hpp"
#include "libha/api/operations.hpp"
#include "libha/config/config.hpp"
#include "libha/features/problems/catalogue/speaker.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::daemon {

struct Sight;

// The names that people use, for the ids that the core uses.
class Names {
 public:
  Names(const Config& config, const core::Member& member) : config_(config), member_(member) {}
  explicit Names(const Sight& sight);
  // For what has happened: hosts that were removed since keep their names.
  static Names in_history(const Sight& sight);
  std::optional<std::string> host_name(HostId id) const;
  std::vector<std::string> host_names(const std::vector<HostId>& ids) const;
  std::string host_text(HostId id) const;
  std::string guest(const GuestId& id) const;
  // Replaces "host 3" by the host's name, and stored phrases by those for people.
  std::string in_text(const std::string& text) const;
  wire::ShownProblem show(const core::Problem& problem) const { return speaker().show(problem); }

 private:
  catalogue::Speaker speaker() const;

  const Config& config_;
  const core::Member& member_;
  HostId self_{};
  const catalogue::Catalogue* words_{&catalogue::shipped()};
  const std::map<HostId, std::string>* former_names_{nullptr};
  mutable std::optional<std::vector<std::string>> names_like_hosts_;
};

class Foresight;
class HealthIntake;
class HostReports;
class Overview;
class PacemakerDesk;
struct TlsState;

// References to the daemon's parts, which cost nothing to take.
struct Sight {
  const Config& config;
  const HostConfig& self;
  const runtime::Loop& loop;
  Geometry geometry;
  const PacemakerDesk* pacemaker{nullptr};  // nullptr: nothing is known of it
  const NodeMap* nodes{nullptr};            // corosync's; nullptr: nothing is known of them
  const TlsState* tls{nullptr};             // of migrations; nullptr: nothing is known of it
  const Overview* overview{nullptr};        // nullptr: only this host's own knowledge is shown
  const HostReports* reports{nullptr};      // of the other hosts; likewise
  const HealthIntake* health{nullptr};      // nullptr: nothing is known of wardom-health
  const catalogue::Catalogue* words{&catalogue::shipped()};
  const std::map<HostId, std::string>* former_hosts{nullptr};  // their names
};

// With what is collected from all features, for the views that list problems.
struct StatusContext : Sight {
  std::vector<core::Problem> problems{};                  // and notes
  std::map<HostId, std::vector<std::string>> unplaced{};  // Foresight
  std::optional<unsigned> tolerated{};                    // Foresight
  std::map<std::string, std::size_t> reports_waiting{};   // by [[report]]
  const Foresight* foresight{nullptr};                    // nullptr: nothing is planned ahead
  std::vector<api::Operation> operations{};               // the commands that run
};

}  // namespace wardom::daemon
