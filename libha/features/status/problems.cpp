#include "libha/features/status/problems.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

#include "libha/api/trial_guest.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/member/member_status.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/guests/pacemaker_settings.hpp"
#include "libha/features/guests/placement_remedy.hpp"
#include "libha/features/guests/replication_view.hpp"
#include "libha/features/guests/rule_status.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/problems/catalogue/wording.hpp"
#include "libha/features/status/down_problems.hpp"
#include "libha/features/status/foresight.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/link_problems.hpp"
#include "libha/features/status/operations.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/wire/released_text.hpp"

namespace wardom::daemon {
namespace {

using Problems = std::vector<core::Problem>;
using wire::ProblemScope;
using wire::ShownProblem;

void add_core_problems(const Sight& sight, Problems& list) {
  const auto now = sight.loop.now().at;
  const auto hosts = sight.loop.member().hosts(now);
  for (auto& problem : sight.loop.member().problems(now)) {
    const auto host = std::ranges::find_if(hosts, [&](const core::HostView& one) {
      return problem.id == core::problem_of(one.judged.state) &&
             problem.about == core::about(one.host);
    });
    if (host == hosts.end())
      list.push_back(std::move(problem));
    else if (auto shown = host_problem(sight, *host, std::move(problem)))
      list.push_back(std::move(*shown));
  }
  if (auto blocked = blocked_beats_problem(sight, hosts)) list.push_back(std::move(*blocked));
}

void add_key_problems(const Sight& sight, Problems& list) {
  using Stage = runtime::KeyChange::Stage;
  const auto& keys = sight.loop.keys();
  if (!keys.trouble().empty())
    list.push_back({"key-change-stuck"_problem,
                    core::about(sight.self.id),
                    {{"error", core::Phrase{keys.trouble()}}}});
  const Names names(sight);
  std::vector<std::string> waits;
  for (const HostId host : keys.waits_for()) waits.push_back(names.host_text(host));
  if (!waits.empty())
    list.push_back({keys.stage() == Stage::sending ? "key-change-stuck/sending"_problem
                                                   : "key-change-stuck/waiting"_problem,
                    {},
                    {{"others", some_names(waits)}}});
  else if (keys.stage() == Stage::waiting && !keys.most_in_ring())
    list.push_back({"key-change-stuck/no-ring"_problem});
}

void add_room_problems(const StatusContext& sight, Problems& list) {
  constexpr std::size_t kMostNamed = 5;
  const auto& member = sight.loop.member();
  for (const auto& [host, guests] : sight.unplaced) {
    if (member.is_silent(host, sight.loop.now().at)) continue;  // `guest-down` says that
    auto resting = member.evidence().members();
    std::erase_if(resting, [&, failed = host](HostId other) {
      const auto maintenance = member.maintenance(other);
      return other == failed || !maintenance || !maintenance->on;
    });
    list.push_back({"no-room-after-failure"_problem,
                    core::about(host),
                    {{"names", some_names(guests, kMostNamed)}, {"resting", resting}}});
    if (const auto* first = sight.foresight ? sight.foresight->first_unplaced(host) : nullptr)
      set_placement_remedy(list.back(), first->seeker, first->place, member.capacity().groups(),
                           true);
  }
  const auto wanted = sight.config.placement.policy.tolerate;
  if (const auto present = sight.tolerated.value_or(wanted); present < wanted)
    list.push_back(
        {"tolerance-lost"_problem,
         {},
         {{"present", present}, {"several", core::Flag{present != 1}}, {"wanted", wanted}}});
}

void add_taken_guests(const Sight& sight, Problems& list) {
  if (sight.config.domains.size() <= 1) return;
  std::map<DomainId, std::vector<std::string>> taken;
  for (const auto& view : sight.loop.member().guests())
    if (const auto* from = sight.config.find_host(view.entry.away.from))
      taken[from->domain].push_back(view.entry.name);
  for (auto& [domain, names] : taken)
    list.push_back({"guests-taken-over"_problem, {{}, std::move(names), domain}});
}

// Each host tells of its own.
void add_clock_problem(const Sight& sight, Problems& list) {
  constexpr std::chrono::seconds kMostClockError{2};
  const auto lead = sight.loop.clocks().lead(sight.self.id, sight.loop.now());
  if (std::chrono::abs(lead) <= kMostClockError) return;
  const auto error = std::chrono::round<std::chrono::seconds>(std::chrono::abs(lead));
  list.push_back({"clock-differs"_problem,
                  core::about(sight.self.id),
                  {{"seconds", error.count()},
                   {"ahead", core::Flag{lead.count() > 0}},
                   {"behind", core::Flag{lead.count() < 0}}}});
}

void add_keeper_problems(const Sight& sight, Problems& list) {
  const auto self = core::about(sight.self.id);
  for (const auto& [what, remedy] : sight.loop.keeper_troubles())
    list.push_back({wire::problem_of_trouble(what, remedy),
                    self,
                    {{"what", core::Phrase{what, false}}, {"remedy", core::Phrase{remedy, false}}},
                    remedy.empty()});
  // A store that slows down is told before leases end by it.
  const auto& timing = sight.config.timing;
  if (const auto write = sight.loop.pace().volume_write(); write && *write > timing.disk_interval)
    list.push_back({"volume-slow"_problem,
                    self,
                    {{"write_time", *write}, {"lease_time", timing.feed_window}}});
}

std::vector<ShownProblem> shown_problems(const Sight& sight, const Problems& list) {
  const Names names(sight);
  std::vector<ShownProblem> shown;
  shown.reserve(list.size());
  for (const auto& problem : list) shown.push_back(names.show(problem));
  return shown;
}

// A trial placement for each, so only for the first few.
void add_placement_remedies(const Sight& sight, Problems& list) {
  const auto& member = sight.loop.member();
  int trials_left = 4;
  for (auto& problem : list) {
    const bool runs = problem.id == "guest-cannot-leave"_problem &&
                      problem.parts == std::vector{"guest-cannot-leave/room"_problem};
    if ((!runs && problem.id != "guest-fits-nowhere"_problem) || trials_left-- <= 0) continue;
    const auto guest = member.guest_called(problem.about.guests.at(0));
    if (!guest) continue;
    const auto place = member.place_for(guest->entry, kNoHost, sight.loop.now().at);
    if (place.target != kNoHost) continue;
    // It could not start elsewhere either.
    std::erase_if(problem.arguments, [](const core::Argument& one) {
      return one.name == "may_restart" || one.name == "local_disks";
    });
    const auto& capacity = member.capacity();
    set_placement_remedy(problem, capacity.seeker(guest->entry, guest->entry), place,
                         capacity.groups(), runs);
    complete_replica_remedy(problem, guest->entry);
  }
}

// The service whose restart ends a problem of libvirt.
void add_libvirt_service(Problems& list) {
  std::error_code absent;
  for (auto& problem : list)
    if (problem.id.name == ("libvirt-silent"_problem).name ||
        problem.id == "hook-not-called"_problem)
      problem.arguments.emplace_back(
          "libvirtd", std::filesystem::exists("/run/libvirt/virtqemud-sock", absent) ? "virtqemud"
                                                                                     : "libvirtd");
}

Problems found_here(const StatusContext& sight) {
  Problems list;
  add_core_problems(sight, list);
  add_placement_remedies(sight, list);
  list.insert(list.end(), sight.problems.begin(), sight.problems.end());
  if (sight.nodes != nullptr)
    for (auto& finding : sight.nodes->findings()) list.push_back(std::move(finding));
  add_key_problems(sight, list);
  add_clock_problem(sight, list);
  add_tls_problems(sight, list);
  add_room_problems(sight, list);
  add_taken_guests(sight, list);
  add_replication_problems(sight.loop.member(), list);
  if (sight.overview != nullptr) sight.overview->add_own_problems(sight, list);
  add_keeper_problems(sight, list);
  if (sight.health != nullptr) sight.health->add_problems(sight, list);
  add_ignored_settings(sight, list);
  add_libvirt_service(list);
  std::erase_if(list, [](const core::Problem& one) {
    return one.id == "unprotected-guest-stays"_problem &&
           one.about == core::about_guest(api::kTrialGuest);
  });
  return list;
}

// Each problem as the first host that has it words it.
class Merge {
 public:
  explicit Merge(const Sight& sight) : sight_(sight) {}

  void add(ShownProblem problem, HostId source) {
    if (problem.id.empty())
      problem = wire::identified(std::move(problem), [this](std::string_view name) {
        return sight_.config.find_host(name) != nullptr;
      });
    if (sources_.try_emplace({problem.where, key_of(problem)}, source).first->second == source)
      list_.push_back(std::move(problem));
  }

  [[nodiscard]] const std::vector<ShownProblem>& list() const { return list_; }

  // The guests that are down, the domain as a whole, then hosts, then other guests.
  std::vector<ShownProblem> sorted() && {
    std::ranges::sort(list_, {}, [this](const ShownProblem& one) {
      const auto* entry = sight_.words->find(one.id);
      const bool is_down = entry != nullptr && entry->explains_downtime && !one.guests.empty();
      const int rank = is_down               ? -1
                       : !one.guests.empty() ? 2
                                             : static_cast<int>(!one.hosts.empty());
      return std::tuple<int, std::string_view, std::string_view, std::string_view>(
          rank, one.where, one.what, one.remedy);
    });
    return std::move(list_);
  }

 private:
  // Two observers of a host agree on what is wrong, and seldom on the details.
  [[nodiscard]] std::string key_of(const ShownProblem& problem) const {
    const auto words = catalogue::without_durations(problem.what);
    if (sight_.loop.member().level() < kThirdLevel)
      return std::string(problem.hosts.size() == 1 ? wire::gist_of(words) : words);
    const auto* entry = sight_.words->find(problem.id);
    return entry == nullptr || entry->each_host ? problem.id + " " + words : problem.id;
  }

  const Sight& sight_;
  std::map<std::pair<std::string, std::string>, HostId> sources_;
  std::vector<ShownProblem> list_;
};

}  // namespace

std::vector<ShownProblem> own_problems(const StatusContext& sight) {
  auto shown = shown_problems(sight, found_here(sight));
  auto down = unnamed_down_guests(sight, shown);
  shown.insert(shown.begin(), down.begin(), down.end());
  return shown;
}

std::vector<ShownProblem> domain_problems(const StatusContext& sight) {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  auto found = found_here(sight);
  // The other hosts' silence follows from it, and the usual remedies would do harm.
  if (!found.empty() && found.front().id == "host-removed"_problem)
    return {Names(sight).show(found.front())};
  add_link_problems(sight, found);
  add_health_problems(sight, found);
  add_balance_problems(sight, found);
  add_rule_problems(sight, found);
  if (sight.overview != nullptr) sight.overview->add_observed_problems(sight, found);
  if (sight.overview != nullptr && sight.overview->has_just_started(now))
    for (auto& problem : found)
      if (problem.id == "config-differs"_problem) problem.id = "config-differs/early"_problem;
  const auto own = shown_problems(sight, found);
  Merge merge(sight);
  for (const auto& problem : own)
    if (problem.scope != ProblemScope::host) merge.add(problem, sight.self.id);
  const bool reads_volume = member.ready() && member.reads_volume(now);
  for (const HostId host : member.evidence().members()) {
    const auto* report =
        sight.reports == nullptr ? nullptr : sight.reports->report_of(member, host, now);
    if (host == sight.self.id)
      for (const auto& problem : own)
        if (problem.scope == ProblemScope::host) merge.add(problem, host);
    if (report == nullptr) continue;
    for (const auto& problem : report->problems)
      if (problem.scope == ProblemScope::host || !reads_volume) merge.add(problem, host);
    if (report->omitted > 0)
      merge.add(Names(sight).show(
                    {"report-truncated"_problem, core::about(host), {{"count", report->omitted}}}),
                host);
  }
  for (auto& problem : unnamed_down_guests(sight, merge.list()))
    merge.add(std::move(problem), sight.self.id);
  auto all = std::move(merge).sorted();
  attribute_to_operations(sight, all);
  return all;
}

std::vector<api::Problem> problem_list(const std::vector<ShownProblem>& all, bool notes,
                                       const std::string& about) {
  std::vector<api::Problem> list;
  for (const auto& one : all)
    if (one.is_note() == notes && (about.empty() || std::ranges::contains(one.hosts, about) ||
                                   std::ranges::contains(one.guests, about)))
      list.push_back({one.id, one.check, one.what, one.where, one.remedy, one.hosts, one.guests,
                      one.commands, one.operation});
  return list;
}

}  // namespace wardom::daemon
