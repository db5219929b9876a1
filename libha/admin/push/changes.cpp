#include "libha/admin/push/changes.hpp"

#include <algorithm>
#include <tuple>

#include "libha/config/named_files.hpp"

namespace wardom::push {
namespace {

// All that agents/keeper/options.cpp takes from the file, apart from the host's own entry.
auto keeper_settings(const Config& config) {
  return std::tie(config.cluster.name, config.volume.path, config.volume.uuid,
                  config.volume.ride_out, config.timing.disk_interval, config.timing.feed_window,
                  config.watchdog.device, config.watchdog.timeout, config.watchdog.lab,
                  config.watchdog.stay_up);
}

// An observer must not take the normal gaps between a sender's heartbeats for silence.
bool bears(const Timing& observer, const Timing& sender) {
  return 3 * sender.beat_interval <= observer.suspect_after &&
         2 * sender.disk_interval <= disk_silent_after(observer);
}

void judge_timing(const Timing& before, const Timing& after, HostPlan& plan) {
  if (!bears(before, after))
    plan.refusals.push_back(
        "timing: hosts with the old file would take the slower heartbeats for silence; push twice: "
        "first raise suspect_after to " +
        to_text(std::max(3 * after.beat_interval, 2 * after.disk_interval)) +
        " or more, then change the intervals");
  if (!bears(after, before))
    plan.refusals.push_back(
        "timing: hosts with the new file would take the old heartbeats for silence; push twice: "
        "first change the intervals, with suspect_after at " +
        to_text(std::max(3 * before.beat_interval, 2 * before.disk_interval)) +
        " or more, then lower that");
}

void judge_address(const HostConfig& before, const HostConfig& after, bool is_self,
                   HostPlan& plan) {
  const bool mgmt = before.mgmt != after.mgmt;
  const bool storage = before.storage != after.storage;
  if (!mgmt && !storage) return;
  const std::string link = mgmt ? "mgmt" : "storage";
  if ((mgmt && storage) || (!plan.changing_link.empty() && plan.changing_link != link)) {
    plan.refusals.emplace_back(
        "addresses change on both networks, which would isolate a host; push one network at a "
        "time: see \"Change a host's address\" in hosts.md");
    return;
  }
  plan.changing_link = link;
  if (!is_self) return;
  plan.readdressed = true;
  plan.notes.emplace_back(
      "corosync.conf needs the new address too: see \"Change a host's address\" in hosts.md");
}

}  // namespace

std::vector<NamedFile> named_files(const Config& config) {
  std::vector<NamedFile> files;
  for (const auto& [path, secret] : files_named_by(config)) files.push_back({path, secret});
  return files;
}

bool keeper_is_affected(const Config& before, const Config& after, const HostConfig& self) {
  const auto* old = before.find_host(self.id);
  return old == nullptr || old->name != self.name || old->domain != self.domain ||
         keeper_settings(before) != keeper_settings(after);
}

void judge_keeper_change(const Config& before, const Config& after, bool has_watchdog,
                         HostPlan& plan) {
  if (before.cluster.name != after.cluster.name)
    plan.refusals.push_back("cluster.name changes, and the state volume belongs to \"" +
                            before.cluster.name +
                            "\"; keep the name, or stop Wardom on all hosts and format the volume");
  const auto& old = before.watchdog;
  const auto& wanted = after.watchdog;
  const bool other_device = old.device != wanted.device || old.lab != wanted.lab;
  if (has_watchdog && other_device)
    plan.refusals.emplace_back(
        "watchdog.device changes while the old one may be armed, which could reset the host; see "
        "\"Change the watchdog\" in hosts.md");
  else if (wanted.device && !wanted.lab && (other_device || old.timeout != wanted.timeout))
    plan.notes.emplace_back(
        "the new watchdog settings give no lease until `wardomctl host measure-watchdog` has "
        "measured them there, which resets the host");
}

void judge_member_change(const Config& before, const Config& after, const HostConfig& self,
                         const std::set<HostId>& down, HostPlan& plan) {
  if (before.beats.port != after.beats.port)
    plan.refusals.emplace_back(
        "beats.port changes, so restarted hosts would be isolated; run `wardomctl volume hold`, "
        "stop wardomd on all hosts, push, start wardomd, and run `wardomctl volume resume`");
  judge_timing(before.timing, after.timing, plan);
  for (const auto& old : before.hosts) {
    const auto* host = after.find_host(old.id);
    if (host == nullptr || (old.domain != self.domain && host->domain != self.domain)) continue;
    if (old.domain != host->domain)
      plan.refusals.push_back("host " + host->name +
                              " changes its domain and keeps its id, whose records belong to the "
                              "old domain; use `wardom-split move`");
    else if (!down.contains(old.id))
      judge_address(old, *host, old.id == self.id, plan);
  }
  for (const auto& domain : before.domains)
    if (after.find_domain(domain.id) == nullptr)
      plan.notes.push_back("domain " + domain.name +
                           " is no longer in the file: its hosts keep the old one");
}

}  // namespace wardom::push
