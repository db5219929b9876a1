// What the daemon knows, as the replies about the domain, its hosts and its guests.
// Reads the loop's state; changes nothing.
#pragma once

#include <boost/json/value.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"
#include "libha/adapters/cluster/nodes/node_map.hpp"
#include "libha/api/commands.hpp"
#include "libha/features/status/catalogue/speaker.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::daemon {

struct Sight;

// The names that people use, for the ids that the core uses.
class Names {
 public:
  Names(const Config& config, const core::Member& member) : config_(config), member_(member) {}
  explicit Names(const Sight& sight);
  boost::json::value host(HostId id) const;  // null for no host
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
  mutable std::optional<std::vector<std::string>> names_like_hosts_;
};

class HealthIntake;
class Overview;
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
  const HealthIntake* health{nullptr};      // nullptr: nothing is known of wardom-health
  const catalogue::Catalogue* words{&catalogue::shipped()};
};

// With what is collected from all features, for the views that list problems.
struct StatusContext : Sight {
  std::vector<core::Problem> problems{};                  // and notes
  std::map<HostId, std::vector<std::string>> unplaced{};  // Foresight
  std::optional<unsigned> tolerated{};                    // Foresight
  std::map<std::string, std::size_t> reports_waiting{};   // by [[report]]
};

std::optional<api::Power> power_word(core::Power power);
std::vector<core::GuestView> guests_by_name(const Sight& sight);
std::vector<std::vector<std::string>> split_groups(const Names& names, const core::Member& member);
std::optional<api::Disarmed> disarmed_object(const core::Member& member);
// One word for people, with what the guest's host reports of it.
api::GuestState guest_state(const Sight& sight, const core::GuestView& view);
// For whoever acts on it: as libvirt says for own guests, as the tables say for others'.
api::GuestState state_known_here(const Sight& sight, const core::GuestView& view);
// Nothing is heard of a host in this state, and no verdict stands.
bool silent(core::HostState state);
// Which proof of its death is waited for, or stands, while nothing is heard of a host.
std::string proof_text(const Sight& sight, const core::HostView& view, Instant now);

api::Status status(const StatusContext& sight);
api::KeyStatus key_status(const Sight& sight);
// What every host said of its corosync.conf, or that it did not.
boost::json::value device_round(const Sight& sight, const runtime::DeviceRounds::Ended& ended);
std::vector<api::Host> host_list(const Sight& sight);
Result<api::HostDetails> host_show(const StatusContext& sight, const api::AboutHost& request);
Result<std::vector<api::ListedGuest>> guest_list(const Sight& sight);
// Why nothing is shown or done: none is called so.
std::string no_guest(const std::string& name);
Result<api::GuestDetails> guest_show(const StatusContext& sight, const api::AboutGuest& request);
api::GuestHere guest_here(const Sight& sight, const api::AboutGuest& request);
api::HostHere host_here(const Sight& sight);

}  // namespace wardom::daemon
