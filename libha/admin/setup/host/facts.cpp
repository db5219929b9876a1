#include "libha/admin/setup/host/facts.hpp"

#include <mntent.h>
#include <netdb.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <pugixml.hpp>
#include <set>
#include <sstream>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/volume/watchdog/measurement.hpp"
#include "libha/adapters/volume/watchdog/suspend.hpp"
#include "libha/admin/doctor/probes.hpp"
#include "libha/admin/import/cib.hpp"
#include "libha/admin/remote/failure.hpp"
#include "libha/admin/setup/host/files.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/mounts.hpp"
#include "libha/config/values.hpp"
#include "libha/control/client/call.hpp"
#include "libha/features/migration/tls/epoch_files.hpp"

namespace wardom::setup {
namespace {

constexpr std::chrono::seconds kProbeTimeout{30};
constexpr const char* kStoredCib = "/var/lib/pacemaker/cib/cib.xml";
constexpr const char* kProtectedGuests = "/var/lib/wardom/protected";
constexpr const char* kEncryptionRecord = "/var/lib/wardom/migration-tls";

bool is_own(const std::string& address) {
  HostConfig host;
  host.mgmt = host.storage = address;
  return !doctor::probe_links(host).at(Link::mgmt).interface.empty();
}

std::vector<std::string> resolved(const std::string& name, int family) {
  addrinfo hints{};
  hints.ai_family = family;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* found = nullptr;
  std::vector<std::string> addresses;
  if (::getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) return addresses;
  for (const auto* one = found; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0,
                      NI_NUMERICHOST) == 0)
      addresses.emplace_back(text.data());
  }
  ::freeaddrinfo(found);
  return addresses;
}

Result<std::map<std::string, UnitState>> unit_states() {
  const std::vector<std::string> names{unit::kCorosync, unit::kPacemaker, unit::kKeeper,
                                       unit::kDaemon,   unit::kHealth,    unit::kSbd,
                                       unit::kDlm};
  std::vector<std::string> command{"systemctl", "show", "--property=Id,ActiveState,UnitFileState"};
  command.insert(command.end(), names.begin(), names.end());
  const auto ran = proc::run_child(command, kProbeTimeout);
  if (ran.code != 0)
    return failure("`systemctl show` fails (" + input::printable(input::trim(ran.said)) +
                   "); setup needs systemd, and the manual has the way by hand");
  std::map<std::string, UnitState> states;
  std::istringstream lines(ran.said);
  auto name = names.begin();  // a paragraph for each
  for (std::string line; name != names.end() && std::getline(lines, line);) {
    if (line.empty()) ++name;
    if (line == "UnitFileState=enabled") states[*name].enabled = true;
    if (line == "ActiveState=active" || line == "ActiveState=reloading")
      states[*name].active = true;
  }
  return states;
}

std::set<std::pair<std::uint32_t, std::set<std::string>>> ids_and_links(
    const corosync_conf::NodeList& nodes) {
  std::set<std::pair<std::uint32_t, std::set<std::string>>> all;
  for (const auto& node : nodes)
    all.emplace(node.id, std::set(node.addresses.begin(), node.addresses.end()));
  return all;
}

void read_corosync(HostFacts& facts) {
  if (const auto text = corosync_conf::read_text(corosync_conf::kCorosyncConf))
    facts.corosync_conf = text.value();
  const auto ring = doctor::probe_ring(kProbeTimeout, false);
  if (!ring.error.empty()) {
    facts.corosync =
        facts.state_of(unit::kCorosync).active ? CorosyncState::silent : CorosyncState::stopped;
    return;
  }
  const auto in_file = corosync_conf::node_list(facts.corosync_conf);
  facts.corosync = in_file && ids_and_links(in_file.value()) == ids_and_links(ring.nodes)
                       ? CorosyncState::current
                       : CorosyncState::outdated;
  facts.device_in_force =
      proc::run_child({"corosync-cmapctl", "-g", "quorum.device.model"}, kProbeTimeout)
          .said.ends_with(std::string(" = ") + corosync_conf::kDeviceModel + "\n");
}

// Setup must not end a corosync that works for one that does not start.
std::string corosync_fault() {
  const auto ran = proc::run_child({"corosync", "-t", "-f"}, kProbeTimeout);
  if (ran.code == 0) return {};
  return ran.start_error != 0 ? "it is not installed" : remote::last_words(ran.said);
}

// A CIB that cannot be read may have some.
bool has_resources(bool pacemaker_runs) {
  std::string text;
  if (pacemaker_runs) {
    const auto query = doctor::probe_cib(kProbeTimeout);
    if (query.code == 0)
      text = query.said.substr(std::min(query.said.find("<cib"), query.said.size()));
  }
  if (text.empty()) {
    std::ifstream file(kStoredCib, std::ios::binary);
    if (!file) return pacemaker_runs;
    const auto stored = input::read_bytes(file, ctl::kMaxCibBytes);
    if (stored) text = stored.value();
  }
  pugi::xml_document cib;
  return !ctl::load_cib(cib, text) ||
         !cib.select_node("/cib/configuration/resources/*").node().empty();
}

bool protects_guests() {
  std::ifstream list(kProtectedGuests);
  for (std::string line; std::getline(list, line);)
    if (parse_bits(line)) return true;
  return false;
}

bool has_network_mounts() {
  FILE* const table = ::setmntent("/proc/self/mounts", "re");
  if (table == nullptr) return false;
  bool found = false;
  while (const auto* entry = ::getmntent(table)) {
    proc::Mount mount;
    mount.point = entry->mnt_dir;
    mount.type = entry->mnt_type;
    found = found || mount.is_network();
  }
  ::endmntent(table);
  return found;
}

// Lines of /proc/net/tcp begin "0: 00000000:4082 00000000:0000 0A", and 0A is LISTEN.
std::vector<std::string> libvirt_transports() {
  std::vector<std::string> transports;
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(path);
    for (std::string slot, local, peer, state, rest;
         table >> slot >> local >> peer >> state && std::getline(table, rest);) {
      if (state == "0A" && local.ends_with(":4082")) transports.emplace_back("tls");  // 16514
      if (state == "0A" && local.ends_with(":407D")) transports.emplace_back("tcp");  // 16509
    }
  }
  return transports;
}

bool has_certificate_fault(const std::string& host) {
  const auto status =
      control::call<api::GetStatus>(control::kDefaultSocket, {}, kProbeTimeout).reply;
  return status && status->migration_tls &&
         std::ranges::any_of(status->migration_tls->hosts,
                             [&](const auto& one) { return one.name == host && one.fault; });
}

}  // namespace

std::string own_address(const std::string& link, bool prefers_ipv4) {
  if (const auto address = canonical_address(link)) return is_own(*address) ? *address : "";
  for (const int family : {prefers_ipv4 ? AF_INET : AF_INET6, prefers_ipv4 ? AF_INET6 : AF_INET})
    for (const auto& address : resolved(link, family))
      if (!address.starts_with("127.") && address != "::1" && canonical_address(address) &&
          is_own(address))
        return address;
  return {};
}

bool has_chosen_encryption() { return tls::load_epoch({kEncryptionRecord}) != 0; }

Result<HostFacts> host_facts(const FactsQuery& query) {
  HostFacts facts;
  facts.name = own_name();
  std::ifstream("/sys/class/dmi/id/product_uuid") >> facts.dmi_uuid;
  for (const auto& link : query.links)
    facts.addresses.push_back(own_address(link, query.prefers_ipv4));
  auto units = unit_states();
  if (!units) return units.error();
  facts.units = std::move(units).value();
  read_corosync(facts);
  if (facts.corosync != CorosyncState::current) facts.corosync_fault = corosync_fault();
  auto config = read_as(kDefaultConfigFile, FileKind::plain);
  if (!config) return config.error();
  facts.config = std::move(config).value();
  for (const char* name : {unit::kKeeper, unit::kDaemon, unit::kHealth})
    if (const auto copy = read_config_file(running_copy(name));
        copy && facts.state_of(name).active && copy.value() != facts.config)
      facts.units[name].other_config = copy.value();
  if (struct stat file{}; ::stat(kDefaultConfigFile, &file) == 0)
    facts.config_mode = file.st_mode & ACCESSPERMS;
  facts.has_resources = has_resources(facts.state_of(unit::kPacemaker).active);
  facts.runs_pacemakerd = doctor::is_running("pacemakerd");
  for (const char* program : {"dlm_controld", "sbd"})
    if (doctor::is_running(program)) facts.ring_user = program;
  facts.protects_guests = protects_guests();
  std::error_code ignored;
  facts.has_watchdog = std::filesystem::is_character_file(kDefaultWatchdog, ignored);
  facts.watchdog_measured = watchdog::load_measurement(watchdog::kDefaultMeasurement).has_value();
  facts.may_sleep = !watchdog::suspend_is_excluded();
  facts.has_network_mounts = has_network_mounts();
  facts.libvirt_transports = libvirt_transports();
  facts.resolves_peer = !resolved(query.peer, AF_UNSPEC).empty();
  facts.encryption_chosen = has_chosen_encryption();
  facts.encryption_required = wire::requires_tls(tls::load_epoch({kEncryptionRecord}));
  facts.certificate_fault = facts.encryption_required && facts.state_of(unit::kDaemon).active &&
                            has_certificate_fault(facts.name);
  return facts;
}

Result<void> check_watchdog(const std::string& config_text) {
  const auto error = doctor::probe_watchdog(check_config(config_text).config.watchdog).device_error;
  if (error.empty()) return success();
  return failure(error + "; load the watchdog's driver, or give another device, or none");
}

}  // namespace wardom::setup
