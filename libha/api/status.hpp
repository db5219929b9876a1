// What wardomd answers about its domain as a whole.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/api/guests.hpp"
#include "libha/api/hosts.hpp"
#include "libha/api/operations.hpp"

namespace wardom::api {

struct QuorumDevice {
  bool casts{false};
  LockVersion lock_version{};
  std::string ring{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(QuorumDevice, (), (casts, lock_version, ring, why))

struct Disarmed {
  std::string by{};
  WallTime since_ms{};
  // As the decider last recorded it, at most a minute ago. None: until somebody arms the domain.
  std::optional<std::int64_t> left_ms{};
  bool shutdown{false};
};
BOOST_DESCRIBE_STRUCT(Disarmed, (), (by, since_ms, left_ms, shutdown))
inline void json_keys(mapping::Keys<Disarmed>& keys) { keys.may_lack(&Disarmed::shutdown); }

// How long an outage that began now could last without a loss of guests. None: for ever.
struct VolumeOutage {
  std::optional<std::int64_t> limit_ms{};
};
BOOST_DESCRIBE_STRUCT(VolumeOutage, (), (limit_ms))

// The least time from a host's failure to the restart of its guests, by this domain's settings.
// Their start comes on top.
struct RestartTimes {
  double power_cut_s{0};  // and then the BMC's answers
  double hang_s{0};       // and then the power-off
  double lease_s{0};      // where no BMC answers
};
BOOST_DESCRIBE_STRUCT(RestartTimes, (), (power_cut_s, hang_s, lease_s))

struct Profile {  // none is known until the state volume has told them
  std::optional<double> t_f_s{};
  std::optional<double> w_s{};
  std::optional<double> d_s{};
  std::optional<double> l_late_s{};
  std::optional<double> after_lease_s{};
  std::optional<RestartTimes> restart{};
};
BOOST_DESCRIBE_STRUCT(Profile, (), (t_f_s, w_s, d_s, l_late_s, after_lease_s, restart))
inline void json_keys(mapping::Keys<Profile>& keys) {
  keys.may_lack(&Profile::after_lease_s).omit_default(&Profile::restart);
}

struct HostCertificates {
  std::string name{};
  std::optional<std::int64_t> expires_ms{};
  std::optional<std::int64_t> issued_ms{};
  std::optional<std::string> fault{};
};
BOOST_DESCRIBE_STRUCT(HostCertificates, (), (name, expires_ms, issued_ms, fault))
inline void json_keys(mapping::Keys<HostCertificates>& keys) {
  keys.may_lack(&HostCertificates::issued_ms);
}

struct MigrationTls {
  bool required{false};
  bool by_setup{false};
  std::vector<HostCertificates> hosts{};  // that have reported theirs
};
BOOST_DESCRIBE_STRUCT(MigrationTls, (), (required, by_setup, hosts))
inline void json_keys(mapping::Keys<MigrationTls>& keys) { keys.may_lack(&MigrationTls::by_setup); }

struct RefusedInput {
  std::map<std::string, std::uint64_t> beats{};  // by reason
  std::uint64_t ring_messages{0};
  std::uint64_t cells{0};
};
BOOST_DESCRIBE_STRUCT(RefusedInput, (), (beats, ring_messages, cells))

inline constexpr unsigned kMostSpareHosts = 3;

struct Status {
  std::string domain{};
  std::string self{};
  WallTime now_ms{};
  std::optional<std::string> decider{};
  LockVersion lock_version{};
  unsigned level{0};
  unsigned oldest_level{0};
  std::vector<std::vector<std::string>>
      split_groups{};  // the deciding one first; none: it is whole
  // None: corosync.conf does not make Wardom its quorum device, or corosync cannot be reached.
  std::optional<QuorumDevice> quorum_device{};
  bool armed{false};
  std::optional<Disarmed> disarmed{};
  // For how long this host has lived through an outage of the volume.
  std::optional<std::int64_t> on_grants_ms{};
  std::optional<VolumeOutage> volume_outage{};  // none: not known yet, or this host holds no lease
  Profile profile{};
  bool volume_read{false};
  std::vector<Host> hosts{};
  std::vector<Guest> guests{};
  std::vector<std::string> unprotected{};  // guests that would find no place if their host died now
  unsigned tolerate{0};
  std::optional<unsigned> tolerated{};
  std::vector<Problem> problems{};
  std::vector<Problem> notes{};
  std::vector<std::string> unreported{};        // hosts
  std::optional<MigrationTls> migration_tls{};  // none: no guest is migrated
  std::optional<std::int64_t> volume_write_ms{};
  std::map<std::string, std::uint64_t> reports_waiting{};  // by sink
  RefusedInput refused{};
  // So many hosts can fail at once, up to kMostSpareHosts, and all guests find a place.
  std::optional<unsigned> spare_hosts{};
  std::vector<Operation> operations{};

  // nullptr: the domain has none of that name.
  [[nodiscard]] const Host* find_host(std::string_view name) const {
    const auto found = std::ranges::find(hosts, name, &Host::name);
    return found == hosts.end() ? nullptr : &*found;
  }
  // `unknown` also for a host that wardomd does not know.
  [[nodiscard]] HostState state_of(std::string_view name) const {
    const auto* host = find_host(name);
    return host == nullptr ? HostState::unknown : host->state;
  }
};
BOOST_DESCRIBE_STRUCT(Status, (),
                      (domain, self, now_ms, decider, lock_version, level, oldest_level,
                       split_groups, quorum_device, armed, disarmed, on_grants_ms, volume_outage,
                       profile, volume_read, hosts, guests, unprotected, tolerate, tolerated,
                       problems, notes, unreported, migration_tls, volume_write_ms, reports_waiting,
                       refused, spare_hosts, operations))
inline void json_keys(mapping::Keys<Status>& keys) {
  keys.may_lack(&Status::volume_outage, &Status::volume_read, &Status::tolerate, &Status::tolerated,
                &Status::notes, &Status::unreported, &Status::migration_tls, &Status::spare_hosts,
                &Status::operations);
}

struct KeyHolder {
  std::string name{};
  bool in_ring{false};
  bool holds_next{false};
  bool sends_next{false};
};
BOOST_DESCRIBE_STRUCT(KeyHolder, (), (name, in_ring, holds_next, sends_next))

// Keys are named by their ids, in 16 hex digits.
struct KeyStatus {
  std::optional<std::string> present{};
  std::optional<std::string> next{};
  KeyStage stage{KeyStage::none};
  std::vector<std::string> waits_for{};
  std::vector<KeyHolder> hosts{};
  std::optional<std::string> trouble{};
};
BOOST_DESCRIBE_STRUCT(KeyStatus, (), (present, next, stage, waits_for, hosts, trouble))

}  // namespace wardom::api
