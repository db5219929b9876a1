#include "libha/features/status/problems.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/link_problems.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/wording.hpp"

namespace wardom::daemon {
namespace {

using core::Scope;
using Problems = std::vector<core::Problem>;

void add_core_problems(const Sight& sight, const std::vector<core::HostView>& hosts,
                       Problems& list) {
  for (auto& problem : sight.loop.member().problems(sight.loop.now().at)) {
    for (const auto& domain : sight.config.domains)
      if (problem.where == "domain " + std::to_string(domain.id.value))
        problem.where = "domain " + domain.name;
    if (problem.scope != Scope::judgement) {
      list.push_back(std::move(problem));
      continue;
    }
    for (const auto& host : hosts)
      if (core::host_text(host.host) == problem.where)
        if (auto shown = host_problem(sight, host, problem)) list.push_back(std::move(*shown));
  }
  if (auto blocked = blocked_beats_problem(sight, hosts)) list.push_back(std::move(*blocked));
}

void add_key_problems(const Sight& sight, const Names& names, Problems& list) {
  const auto& keys = sight.loop.keys();
  if (!keys.trouble().empty())
    list.push_back({"change of the cluster's key: " + keys.trouble(), sight.self.name,
                    "correct that, or run `wardomctl key rotate --give-up`"});
  const auto stage = keys.stage();
  std::vector<std::string> waits;
  for (const HostId host : keys.waits_for()) waits.push_back(names.host_text(host));
  if (!waits.empty())
    list.push_back({"the change of the cluster's key waits for " + some_names(waits), "cluster key",
                    stage == runtime::KeyChange::Stage::sending
                        ? "see that wardomd runs there, and that its beats arrive here"
                        : "start wardomd there, with the same wardom.toml and release as here, or "
                          "run `wardomctl key rotate --give-up`"});
  else if (stage == runtime::KeyChange::Stage::waiting && !keys.most_in_ring())
    list.push_back(
        {"the change of the cluster's key waits for a ring with most of the domain's daemons",
         "cluster key", "see that corosync and wardomd run on the other hosts"});
}

// One line for each host whose guests would not all find a place.
void add_unplaced(const Sight& sight, const Names& names, Problems& list) {
  constexpr std::size_t kMostNamed = 5;
  for (const auto& [host, guests] : sight.unplaced) {
    const auto name = names.host_text(host);
    list.push_back({"would find no place if this host died: " + some_names(guests, kMostNamed),
                    name, "`wardomctl whatif --fail " + name + "` says why", false, Scope::domain});
  }
}

void add_lost_tolerance(const Sight& sight, Problems& list) {
  const auto wanted = sight.config.placement.policy.tolerate;
  const auto present = sight.tolerated.value_or(wanted);
  if (present >= wanted) return;
  list.push_back({"tolerates the death of " + std::to_string(present) +
                      (present == 1 ? " host" : " hosts") + ", and placement.tolerate is " +
                      std::to_string(wanted),
                  "the whole domain",
                  "bring up another host, stop or shrink a guest, or lower `tolerate`; `wardomctl "
                  "whatif --fail HOST` says what is missing",
                  false, Scope::domain});
}

// Each host tells of its own.
void add_clock_problem(const Sight& sight, Problems& list) {
  constexpr std::chrono::seconds kMostClockError{2};
  const auto lead = sight.loop.clocks().lead(sight.self.id, sight.loop.now());
  if (std::chrono::abs(lead) <= kMostClockError) return;
  const auto error = std::chrono::round<std::chrono::seconds>(std::chrono::abs(lead));
  list.push_back({"its clock is " + std::to_string(error.count()) + " s " +
                      (lead.count() > 0 ? "ahead of" : "behind") + " the other hosts'",
                  sight.self.name,
                  "see `timedatectl` on all hosts, and repair their time synchronisation; time "
                  "windows, certificates and logs go by these clocks"});
}

// Of wardomd's own parts, and of the keeper.
void add_daemon_problems(const Sight& sight, Problems& list) {
  const auto add = [&](const std::string& what, const std::string& remedy) {
    list.push_back({what, sight.self.name, remedy, remedy.empty()});
  };
  for (const auto& trouble : sight.loop.keeper_troubles()) add(trouble.what, trouble.remedy);
  if (!sight.archive_trouble.empty())
    add(sight.archive_trouble, "make room on that disk; recoveries go on");
  if (sight.hook_absent)
    add("libvirt starts guests without asking Wardom's hook: a protected guest could be started "
        "here beside its own host",
        "restart libvirtd (or virtqemud), which looks for hooks only when it starts; guests run "
        "on. Its hook is /etc/libvirt/hooks/qemu.d/wardom");
  for (const auto& trouble : sight.report_troubles)
    add(trouble,
        "see that it runs, and what [[report]] in wardom.toml says of it; `wardomctl report test`");
  for (const auto& address : sight.strangers)
    add("heartbeats come from " + address + ", which wardom.toml here has for no host",
        "if one of the cluster's hosts is there: run `wardomctl config push` on a host that has "
        "the right wardom.toml");
  // A store that slows down is told before leases end by it.
  const auto& timing = sight.config.timing;
  if (const auto write = sight.loop.pace().volume_write(); write && *write > timing.disk_interval)
    add("the state volume is slow: half of this host's heartbeats take " + wardom::to_text(*write) +
            " or longer there",
        "look at the volume's store and at this host's path to it; after " +
            wardom::to_text(timing.feed_window) + " without a heartbeat the lease ends");
}

// Each problem as the first host that has it words it.
class Merge {
 public:
  explicit Merge(const Config& config) : config_(config) {}

  void add(const core::Problem& problem, HostId source) {
    auto key = without_durations(problem.what);
    // Two observers of a host agree on what is wrong, and seldom on the details after it.
    if (config_.find_host(problem.where) != nullptr && !key.starts_with("health: "))
      key.resize(std::min({key.find(": "), key.find("; "), key.size()}));
    if (sources_.try_emplace({problem.where, std::move(key)}, source).first->second == source)
      list_.push_back(problem);
  }

  // The domain as a whole, then hosts, then guests.
  Problems sorted() && {
    const auto rank = [&](const std::string& where) {
      if (config_.find_host(where.substr(0, where.find(','))) != nullptr) return 1;
      return where.substr(0, where.find(',')).find(' ') == std::string::npos ? 2 : 0;
    };
    std::map<std::string, int> ranks;
    for (const auto& one : list_) ranks.emplace(one.where, rank(one.where));
    std::ranges::sort(list_, {}, [&](const core::Problem& one) {
      return std::tie(ranks.at(one.where), one.where, one.what, one.remedy);
    });
    return std::move(list_);
  }

 private:
  const Config& config_;
  std::map<std::pair<std::string, std::string>, HostId> sources_;
  Problems list_;
};

}  // namespace

std::vector<core::Problem> own_problems(const Sight& sight) {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  const auto hosts = member.hosts(now);
  Problems list;
  add_core_problems(sight, hosts, list);
  list.insert(list.end(), sight.problems.begin(), sight.problems.end());
  if (sight.nodes != nullptr)
    for (auto& finding : sight.nodes->findings()) list.push_back(std::move(finding));
  add_key_problems(sight, names, list);
  add_clock_problem(sight, list);
  add_tls_problems(sight, list);
  add_unplaced(sight, names, list);
  add_lost_tolerance(sight, list);
  if (sight.overview != nullptr) sight.overview->add_own_problems(sight, list);
  for (auto& problem : list)
    for (auto* text : {&problem.what, &problem.where, &problem.remedy})
      *text = names.in_text(*text);
  add_daemon_problems(sight, list);  // where "host 3" is meant as a number
  if (sight.health != nullptr) sight.health->add_problems(sight, list);
  for (auto& problem : list) {
    // libvirt's and the system's messages can hold any bytes, and JSON cannot.
    for (auto* text : {&problem.what, &problem.where, &problem.remedy})
      if (!input::is_utf8(*text)) *text = input::latin1_to_utf8(*text);
    if (problem.scope != Scope::host) continue;
    const bool of_host = sight.config.find_host(problem.where) != nullptr;
    for (auto* text : {&problem.what, &problem.remedy})
      *text = naming_hosts(*text, of_host ? problem.where : sight.self.name, sight.self.name);
  }
  return list;
}

std::vector<core::Problem> domain_problems(const Sight& sight) {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  auto own = own_problems(sight);
  add_link_problems(sight, own);
  add_health_problems(sight, own);
  add_balance_problems(sight, own);
  if (sight.overview != nullptr) sight.overview->add_observed_problems(sight, own);
  Merge merge(sight.config);
  for (const auto& problem : own)
    if (problem.scope != Scope::host) merge.add(problem, sight.self.id);
  const bool reads_volume = member.ready() && member.reads_volume(now);
  for (const HostId host : member.evidence().members()) {
    const auto* report =
        sight.overview == nullptr ? nullptr : sight.overview->report_of(member, host, now);
    if (host == sight.self.id)
      for (const auto& problem : own)
        if (problem.scope == Scope::host) merge.add(problem, host);
    if (report == nullptr) continue;
    for (const auto& problem : report->problems)
      if (problem.scope == Scope::host || !reads_volume) merge.add(problem, host);
    if (report->omitted > 0)
      merge.add({"has " + std::to_string(report->omitted) + " more problems than its report holds",
                 names.host_text(host), "run `wardomctl status` there"},
                host);
  }
  return std::move(merge).sorted();
}

void LostGuests::note(const core::GuestView& view, std::string_view state) {
  const auto& entry = view.entry;
  if (state == "lost" && entry.wanted == Wanted::running && entry.manager == Manager::wardom)
    names_[view.recorded_on].push_back(entry.name);
}

void LostGuests::add_problems(const Sight& sight, std::vector<core::Problem>& problems) const {
  if (names_.empty()) return;
  std::set<std::string> told;
  for (const auto& problem : problems)
    if (!problem.note) told.insert(problem.where);
  const Names names(sight.config, sight.loop.member());
  for (const auto& host : sight.loop.member().hosts(sight.loop.now().at)) {
    const auto state = host.judged.state;
    const bool well = state == core::HostState::alive || state == core::HostState::maintenance ||
                      state == core::HostState::left;
    if (!well || !names_.contains(host.host)) continue;
    auto untold = names_.at(host.host);
    std::erase_if(untold, [&](const std::string& name) { return told.contains(name); });
    if (untold.empty()) continue;
    problems.push_back(
        {"lost: it ran in an earlier boot of " + names.host_text(host.host) +
             ", and is not started again yet",
         some_names(untold),
         "an armed domain starts it once that boot is proved over; if this lasts, as for a boot "
         "that published no lease, `wardomctl host show` lists the host's boots for `wardomctl "
         "host confirm-dead`",
         false, Scope::domain});
  }
}

}  // namespace wardom::daemon
