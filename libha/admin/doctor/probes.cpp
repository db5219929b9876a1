#include "libha/admin/doctor/probes.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <future>

#include "libha/adapters/ceph/own_access.hpp"
#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/volume/watchdog/suspend.hpp"
#include "libha/admin/doctor/checks.hpp"
#include "libha/admin/doctor/daemon_view.hpp"
#include "libha/admin/import/cib.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/within.hpp"
#include "libha/control/client/call.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/needs/kernel_facts.hpp"

namespace wardom::doctor {
namespace {

constexpr const char* kHookFile = "/etc/libvirt/hooks/qemu.d/wardom";
constexpr const char* kHookProgram = "/usr/sbin/wardom-qemu-hook";
constexpr std::size_t kMaxCmapBytes = 4 * 1024 * 1024;

std::string numeric_address(const sockaddr* address) {
  if (address == nullptr) return {};
  const socklen_t length =
      address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(address, length, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

// Each on a thread of its own, so that those that hang wait out one timeout together.
template <class Item, class Probe>
auto in_parallel(const std::vector<Item>& items, Probe probe) {
  using Facts = decltype(probe(items.front()));
  std::vector<std::future<Facts>> running;
  running.reserve(items.size());
  for (const auto& item : items) running.push_back(std::async(std::launch::async, probe, item));
  std::vector<Facts> all;
  all.reserve(items.size());
  for (auto& one : running) all.push_back(one.get());
  return all;
}

std::string why_corosync_is_silent(const proc::Ran& cmapctl) {
  if (cmapctl.start_error != 0)
    return std::string("corosync-cmapctl cannot be run: ") + std::strerror(cmapctl.start_error);
  if (!is_running("corosync")) return "corosync does not run";
  if (!cmapctl.code) return "corosync does not answer: it hangs, or is forming a ring";
  return "corosync does not answer: " + cmapctl.said.substr(0, cmapctl.said.find('\n'));
}

SharedPath probe_path(const std::string& path, Timeout timeout) {
  const needs::Site site{.timeout = timeout / 2};
  needs::PathProbe probe(site);
  SharedPath one{path, probe.look(path)};
  if (one.facts.presence != needs::Presence::present) return one;
  one.exported = probe.is_exported(one.facts);
  // The look may have come from a cache; statvfs(3) asks the server.
  const auto answers = proc::within(site.timeout, [path] {
    struct statvfs usage{};
    return ::statvfs(path.c_str(), &usage) == 0;
  });
  if (answers != true) one.facts.presence = needs::Presence::no_answer;
  return one;
}

}  // namespace

DaemonView probe_daemon(const std::string& socket, Timeout timeout) {
  const auto unanswered = [](const control::Answer& answer) {
    DaemonView silent;
    silent.error = answer.why_unheard.value_or(Error{answer.error});
    silent.refuses = answer.exit_code == kRefused;
    return silent;
  };
  const auto status = control::call<api::GetStatus>(socket, {}, timeout);
  if (!status.reply) return unanswered(status);
  const auto here = control::call<api::GetHostHere>(socket, {}, timeout);
  return here.reply ? daemon_view(*status.reply, *here.reply) : unanswered(here);
}

bool is_running(const std::string& program) {
  const auto pids = proc::all_pids().value_or(std::vector<std::int32_t>{});
  return std::ranges::any_of(pids, [&](std::int32_t pid) {
    if (proc::read_file("/proc/" + std::to_string(pid) + "/comm") != program + "\n") return false;
    const auto stat = proc::stat_of(pid);
    return stat && !stat->exiting;
  });
}

HealthFacts probe_health() {
  return {.collector_runs = is_running("wardom-health"),
          .has_smartctl = ::access("/usr/sbin/smartctl", X_OK) == 0 ||
                          ::access("/usr/local/sbin/smartctl", X_OK) == 0};
}

OwnLinks probe_links(const HostConfig& self) {
  OwnLinks links{{Link::mgmt, {}}, {Link::storage, {}}};
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return links;
  for (const auto* one = all; one != nullptr; one = one->ifa_next)
    for (auto& [link, own] : links) {
      if (numeric_address(one->ifa_addr) != self.address(link)) continue;
      const std::string label = one->ifa_name;  // "eth0:1" is on eth0
      own.interface = label.substr(0, label.find(':'));
      own.carrier = (one->ifa_flags & IFF_UP) != 0 && needs::interface_works({}, own.interface);
    }
  ::freeifaddrs(all);
  return links;
}

RingFacts probe_ring(Timeout timeout, bool with_health) {
  const auto run = [&](const std::vector<std::string>& command) {
    return proc::run_child(command, timeout / 3, {}, {kMaxCmapBytes});
  };
  const auto keys = run({"corosync-cmapctl", "nodelist.", "runtime.members."});
  if (keys.code != 0) {
    RingFacts silent;
    silent.error = why_corosync_is_silent(keys);
    return silent;
  }
  if (!with_health) return ring_in(keys.said);
  auto ring = ring_in(keys.said + run({"corosync-cmapctl", "-m", "stats", "stats.knet."}).said);
  constexpr int kNotQuorate = 2;
  const auto code = run({"corosync-quorumtool", "-s", "-i"}).code;  // -i: looks up no names
  if (code == 0 || code == kNotQuorate) ring.quorate = code == 0;
  ring.version = corosync_version_in(run({"corosync", "-v"}).said);
  return ring;
}

Result<corosync_conf::NodeList> probe_corosync_conf() {
  const auto text = corosync_conf::read_text(corosync_conf::kCorosyncConf);
  if (!text) return text.error();
  auto nodes = corosync_conf::node_list(text.value());
  if (nodes) return nodes;
  return failure(std::string(corosync_conf::kCorosyncConf) + ": " + nodes.error().message);
}

std::vector<BmcProbe> probe_bmcs(const Setup& setup, const std::string& config_file,
                                 Timeout timeout, bool only_next) {
  auto hosts = setup.peers();
  std::erase_if(hosts, [](const HostConfig* host) { return !host->bmc; });
  if (only_next && !hosts.empty()) {
    const auto next = std::ranges::find_if(
        hosts, [&](const HostConfig* host) { return host->id > setup.self.id; });
    hosts = {next != hosts.end() ? *next : hosts.front()};
  }
  for (const auto* host : setup.share_of_wards()) hosts.push_back(host);
  return in_parallel(hosts, [&](const HostConfig* host) {
    return BmcProbe{host->name, proc::run_child({"fence_wardom", "--action", "status", "--plug",
                                                 host->name, "--config", config_file, "--bmc-only"},
                                                timeout)};
  });
}

WatchdogFacts probe_watchdog(const Config::Watchdog& wanted) {
  WatchdogFacts facts;
  if (!wanted.device) return facts;
  struct stat device{};
  if (::stat(wanted.device->c_str(), &device) != 0)
    facts.device_error = std::strerror(errno);
  else if (!wanted.lab && !S_ISCHR(device.st_mode))
    facts.device_error = "is not a device";
  if (wanted.lab || !facts.device_error.empty()) return facts;
  if (const auto measured = watchdog::load_measurement(watchdog::kDefaultMeasurement))
    facts.measurement = measured.value();
  else
    facts.measurement_error = measured.error();
  facts.may_sleep = !watchdog::suspend_is_excluded();
  facts.holder = watchdog::find_holder(wanted.device->string());
  return facts;
}

CephFacts probe_ceph(const Setup& setup, Timeout timeout) {
  const auto& config = setup.config;
  CephFacts facts{ceph::mapped_image(config.volume.path), ""};
  if (config.ceph)
    facts.obstacle =
        ceph::examine_access({*config.ceph, setup.self, config.volume.path,
                              config.volume.uuid.value_or(Bits128{}), config.ceph->fence},
                             timeout)
            .access.obstacle;
  return facts;
}

HookFacts probe_hook() {
  std::vector files{kHookFile};
  // The installed hook is a script, which allows every start if its program is missing.
  if (proc::read_file(kHookFile).value_or("").starts_with("#!")) files.push_back(kHookProgram);
  for (const char* file : files)
    if (::access(file, X_OK) != 0)
      return {kHookFile, std::string(file) + " cannot be run: " + std::strerror(errno)};
  return {kHookFile, ""};
}

std::vector<SharedPath> probe_paths(const Config& config, Timeout timeout) {
  return in_parallel(config.guests.shared_paths, [timeout](const auto& path) {
    auto found = probe_path(path.string(), timeout);
    // A group has no folder while none of its volumes is active.
    if (!volume_group_of(path).empty()) found.facts.presence = needs::Presence::present;
    return found;
  });
}

proc::Ran probe_cib(Timeout timeout) {
  return proc::run_child({"cibadmin", "--query"}, timeout, {}, {ctl::kMaxCibBytes});
}

}  // namespace wardom::doctor
