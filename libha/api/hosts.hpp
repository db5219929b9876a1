// What wardomd answers about hosts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/problems.hpp"
#include "libha/api/words.hpp"

namespace wardom::api {

struct Links {
  LinkState mgmt{LinkState::down};
  LinkState storage{LinkState::down};
};
BOOST_DESCRIBE_STRUCT(Links, (), (mgmt, storage))

// Between two beats of the last minute or two.
struct LinkGaps {
  std::optional<std::int64_t> mgmt{};
  std::optional<std::int64_t> storage{};
};
BOOST_DESCRIBE_STRUCT(LinkGaps, (), (mgmt, storage))

struct Host {
  std::string name{};
  HostId id{};
  HostState state{HostState::unknown};
  std::string because{};
  std::optional<std::string> incarnation{};
  Links links{};
  DiskState disk{DiskState::silent};
  bool can_fence_storage{false};
  std::optional<FenceStage> storage_fence{};
  std::optional<Power> power{};
  std::optional<unsigned> newest_level{};
  std::optional<GuardState> guard{};  // Pacemaker's HostGuard
  std::optional<std::int64_t> last_seen_ms{};
  std::optional<std::int64_t> slot_age_ms{};
  LinkGaps longest_gap_ms{};
  HealthState health{HealthState::unknown};
  bool health_in_force{false};
};
BOOST_DESCRIBE_STRUCT(Host, (),
                      (name, id, state, because, incarnation, links, disk, can_fence_storage,
                       storage_fence, power, newest_level, guard, last_seen_ms, slot_age_ms,
                       longest_gap_ms, health, health_in_force))
template <std::derived_from<Host> AnyHost>
void json_keys(mapping::Keys<AnyHost>& keys) {
  keys.may_lack(&Host::can_fence_storage, &Host::storage_fence, &Host::health,
                &Host::health_in_force);
}

// On a host in maintenance, on its way there, or gone from it and not running yet.
struct LeavingGuest {
  std::string name{};
  Manager manager{Manager::wardom};
  std::string stays{};  // why; empty: nothing keeps it
};
BOOST_DESCRIBE_STRUCT(LeavingGuest, (), (name, manager, stays))

struct MaintenanceOrder {
  bool on{false};  // false: it is over, and the guests come home
  bool restart{false};
  WallTime since_ms{};
  std::string by{};
};
BOOST_DESCRIBE_STRUCT(MaintenanceOrder, (), (on, restart, since_ms, by))

struct HostMaintenance : MaintenanceOrder {
  bool deferred{false};
  std::vector<LeavingGuest> leaving{};
};
BOOST_DESCRIBE_STRUCT(HostMaintenance, (MaintenanceOrder), (deferred, leaving))
inline void json_keys(mapping::Keys<HostMaintenance>& keys) {
  keys.may_lack(&HostMaintenance::deferred);
}

struct PacemakerAlert {
  WallTime at_ms{};
  std::string what{};
};
BOOST_DESCRIBE_STRUCT(PacemakerAlert, (), (at_ms, what))

struct HostDetails : Host {
  std::vector<std::string> boots{};
  std::optional<std::string> proof{};  // that stands or is awaited, while the host is silent
  std::vector<std::string> guests{};
  std::vector<Problem> problems{};
  std::optional<HostMaintenance> maintenance{};
  std::optional<PacemakerAlert> fenced_says_pacemaker{};  // no proof rests on it
  std::vector<std::string> unrecorded{};  // guests whose last change only this host has
};
BOOST_DESCRIBE_STRUCT(HostDetails, (Host),
                      (boots, proof, guests, problems, maintenance, fenced_says_pacemaker,
                       unrecorded))
inline void json_keys(mapping::Keys<HostDetails>& keys) {
  json_keys<HostDetails>(keys);
  keys.may_lack(&HostDetails::problems);
  keys.omit_default(&HostDetails::unrecorded);
}

struct HealthHere {
  HealthState state{HealthState::unknown};
  bool in_force{false};
  HealthState for_pacemaker{HealthState::unknown};
  std::string why{};
  Collector collector{Collector::absent};
  bool wanted{false};  // wardom-health is to run
};
BOOST_DESCRIBE_STRUCT(HealthHere, (), (state, in_force, for_pacemaker, why, collector, wanted))
// A word of a later release must not degrade HostGuard.
inline void json_keys(mapping::Keys<HealthHere>& keys) {
  keys.may_lack(&HealthHere::state, &HealthHere::for_pacemaker, &HealthHere::collector)
      .tolerate_wrong_values();
}

struct NfsClientOf {
  std::string host{};
  std::string server{};
  std::uint16_t port{0};
  std::uint8_t minor_version{0};
  std::string owner{};
};
BOOST_DESCRIBE_STRUCT(NfsClientOf, (), (host, server, port, minor_version, owner))

// The host that answers.
struct HostHere {
  std::string self{};
  std::optional<HostState> state{};
  bool keeper{false};
  bool reads_volume{false};
  LeaseState lease{LeaseState::none};
  std::optional<std::int64_t> on_grants_ms{};
  std::uint32_t t_f_ms{0};
  bool libvirt{false};
  bool ring{false};
  std::optional<std::string> decider{};
  bool wants_lease{false};
  bool guard{false};
  std::optional<HealthHere> health{};
  // Its own, and those of the next host that is heard and has any: `doctor` tries them.
  std::vector<NfsClientOf> nfs_clients{};
  std::vector<std::string> troubles{};  // of its wardom-keeper
  std::vector<std::string> problems{};
};
BOOST_DESCRIBE_STRUCT(HostHere, (),
                      (self, state, keeper, reads_volume, lease, on_grants_ms, t_f_ms, libvirt,
                       ring, decider, wants_lease, guard, health, nfs_clients, troubles, problems))
inline void json_keys(mapping::Keys<HostHere>& keys) {
  keys.may_lack(&HostHere::health, &HostHere::nfs_clients);
}

}  // namespace wardom::api
