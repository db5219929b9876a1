// What setup and `wardomctl setup-host` exchange: a request on standard input and a reply on
// standard output, both JSON. Both ends are of one release, so nothing here has to stay compatible.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/admin/remote/request.hpp"

namespace wardom::setup {

inline constexpr const char* kDefaultWatchdog = "/dev/watchdog0";
// So many `volume move`s are followed from the path that a file names.
inline constexpr int kMaxVolumeMoves = 8;

namespace unit {
inline constexpr const char* kCorosync = "corosync";
inline constexpr const char* kPacemaker = "pacemaker";
inline constexpr const char* kSbd = "sbd";
inline constexpr const char* kDlm = "dlm";
inline constexpr const char* kKeeper = "wardom-keeper";
inline constexpr const char* kDaemon = "wardomd";
inline constexpr const char* kHealth = "wardom-health";
}  // namespace unit

using remote::parse_message;

struct UnitState {
  bool enabled{false};
  bool active{false};
  // Of wardomd and wardom-health: the wardom.toml that it runs with, unless that is the host's
  // file.
  std::string other_config{};
};
BOOST_DESCRIBE_STRUCT(UnitState, (), (enabled, active, other_config))

// `outdated`: it runs with another nodelist than its file has.
BOOST_DEFINE_ENUM_CLASS(CorosyncState, stopped, silent, outdated, current)

// The request of "facts", and its reply.
struct FactsQuery {
  std::vector<std::string> links{};  // the node's, as addresses or names
  bool prefers_ipv4{false};
  std::string peer{};  // the name of the ring's next node
};
BOOST_DESCRIBE_STRUCT(FactsQuery, (), (links, prefers_ipv4, peer))
struct HostFacts {
  std::string name{};  // as `uname -n` says
  std::string dmi_uuid{};
  // For each link of the request, the IP address that it has on this host; empty: none.
  std::vector<std::string> addresses{};
  std::string corosync_conf{};  // empty: there is none
  CorosyncState corosync{CorosyncState::stopped};
  std::string corosync_fault{};  // why it would not start with its file; not for `current`
  bool device_in_force{false};   // the running corosync has Wardom as its quorum device
  std::string config{};          // wardom.toml; empty: there is none
  unsigned config_mode{0};
  std::map<std::string, UnitState> units{};
  bool has_resources{false};    // Pacemaker has some, or does not tell
  bool runs_pacemakerd{false};  // whatever its unit says
  std::string ring_user{};      // a running program that may reset the host when corosync restarts
  bool protects_guests{false};
  bool has_watchdog{false};  // kDefaultWatchdog
  bool watchdog_measured{false};
  bool may_sleep{false};
  bool has_network_mounts{false};
  std::vector<std::string> libvirt_transports{};  // "tls", "tcp": what libvirt listens for
  bool resolves_peer{false};
  bool encryption_chosen{false};  // `migration tls-setup` has run, either way
  bool encryption_required{false};
  bool certificate_fault{false};  // its wardomd runs, and has no usable certificate

  [[nodiscard]] UnitState state_of(const std::string& unit_name) const {
    const auto found = units.find(unit_name);
    return found == units.end() ? UnitState{} : found->second;
  }
  [[nodiscard]] bool runs_wardom() const {
    return state_of(unit::kKeeper).active || state_of(unit::kDaemon).active;
  }
};
BOOST_DESCRIBE_STRUCT(HostFacts, (),
                      (name, dmi_uuid, addresses, corosync_conf, corosync, corosync_fault,
                       device_in_force, config, config_mode, units, has_resources, runs_pacemakerd,
                       ring_user, protects_guests, has_watchdog, watchdog_measured, may_sleep,
                       has_network_mounts, libvirt_transports, resolves_peer, encryption_chosen,
                       encryption_required, certificate_fault))

// What a host has last written to the state volume about itself.
struct UsedSlot {
  std::uint16_t id{0};
  std::string name{};       // empty: not known
  std::uint16_t domain{0};  // 0: not known
  bool has_left{false};
  bool is_dead{false};        // a verdict says so, or its domain has removed it
  bool is_unreadable{false};  // its slot, or its table of guests
  bool is_own{false};         // the machine that has read the slot has also written it
  std::string guest{};  // one that it holds and no host has claimed since, if tables were read

  [[nodiscard]] bool may_be_running() const { return !has_left && !is_dead; }
};
BOOST_DESCRIBE_STRUCT(UsedSlot, (),
                      (id, name, domain, has_left, is_dead, is_unreadable, is_own, guest))

// The request of "guests": a machine is to join as the host with that id in that wardom.toml.
struct JoinQuery {
  std::string config{};
  std::uint16_t id{0};
};
BOOST_DESCRIBE_STRUCT(JoinQuery, (), (config, id))

// The reply to "volume": a path as one host sees it.
struct VolumeView {
  bool exists{false};
  bool is_device{false};
  std::uint64_t bytes{0};
  std::string identity_kind{};  // of a device: "wwid", "dm" or "serial"; empty: it tells none
  std::string identity{};
  std::string store{};  // equal for two paths of one host that lead to one device or file
  std::string local_file_system{};  // the type of one that no other host can have; else empty
  std::string foreign_data{};       // what it holds, unless it is empty or a good Wardom volume
  std::string user{};  // of one without data: "guest g1", or a process that may write to it
  // Of a Wardom volume; else empty and 0.
  std::string uuid{};
  std::string cluster{};
  std::uint32_t max_host_id{0};
  std::uint32_t t_f_ms{0};
  std::uint32_t l_late_ms{0};
  std::uint32_t used_slots{0};
  std::vector<UsedSlot> slots{};
  bool is_held{false};
  std::string moved_to{};  // by `volume move`
};
BOOST_DESCRIBE_STRUCT(VolumeView, (),
                      (exists, is_device, bytes, identity_kind, identity, store, local_file_system,
                       foreign_data, user, uuid, cluster, max_host_id, t_f_ms, l_late_ms,
                       used_slots, slots, is_held, moved_to))

// The reply to "disks": the size of each empty disk, by its stable path.
using Disks = std::map<std::string, std::uint64_t>;

// The request of "zeros", "format", "check-volume" and "wait".
struct VolumeOrder {
  std::string path{};
  std::string uuid{};
  std::string cluster{};
  std::uint32_t hosts{0};
  std::uint32_t domains{0};
  std::uint32_t t_f_ms{0};
  std::uint32_t w_ms{0};
  std::uint32_t l_late_ms{0};
  std::string config_seen{};  // this host's wardom.toml when the plan was made
};
BOOST_DESCRIBE_STRUCT(VolumeOrder, (),
                      (path, uuid, cluster, hosts, domains, t_f_ms, w_ms, l_late_ms, config_seen))

// The request of "bmc", and its reply.
struct BmcQuery {
  std::string config{};  // the text of the wardom.toml to be
  std::string host{};
  std::string password{};
  std::string ca{};
  bool from_answers{false};  // remedies name setup's questions and options, not the file's keys
};
BOOST_DESCRIBE_STRUCT(BmcQuery, (), (config, host, password, ca, from_answers))
struct BmcReading {
  std::string error{};  // empty: it has answered
  bool on{false};
  std::string guid{};
};
BOOST_DESCRIBE_STRUCT(BmcReading, (), (error, on, guid))

// Of a key or a secret only the first line counts, and is compared.
BOOST_DEFINE_ENUM_CLASS(FileKind, key, secret, plain)
// The request of "files", and its reply: each one's content, empty where it is missing.
using FileKinds = std::map<std::string, FileKind>;
using FileContents = std::map<std::string, std::string>;

// The request of "write" is a list of these.
struct FileChange {
  std::string path{};
  FileKind kind{FileKind::plain};
  unsigned mode{0};
  std::string seen{};  // when the plan was made
  std::string content{};
};
BOOST_DESCRIBE_STRUCT(FileChange, (), (path, kind, mode, seen, content))

// The request of "start" and "restart".
struct StartOrder {
  std::string config{};  // that the host must have
  std::vector<std::string> units{};
};
BOOST_DESCRIBE_STRUCT(StartOrder, (), (config, units))

}  // namespace wardom::setup
