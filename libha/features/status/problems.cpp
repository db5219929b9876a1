#include "libha/features/status/problems.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/member/member_status.hpp"
#include "libha/features/balance/balance_views.hpp"
#include "libha/features/guests/rule_status.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/migration/tls_views.hpp"
#include "libha/features/problems/catalogue/wording.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/link_problems.hpp"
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
  for (const auto& [host, guests] : sight.unplaced)
    list.push_back({"no-room-after-failure"_problem,
                    core::about(host),
                    {{"names", some_names(guests, kMostNamed)}}});
  const auto wanted = sight.config.placement.policy.tolerate;
  if (const auto present = sight.tolerated.value_or(wanted); present < wanted)
    list.push_back(
        {"tolerance-lost"_problem,
         {},
         {{"present", present}, {"several", core::Flag{present != 1}}, {"wanted", wanted}}});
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

Problems found_here(const StatusContext& sight) {
  Problems list;
  add_core_problems(sight, list);
  list.insert(list.end(), sight.problems.begin(), sight.problems.end());
  if (sight.nodes != nullptr)
    for (auto& finding : sight.nodes->findings()) list.push_back(std::move(finding));
  add_key_problems(sight, list);
  add_clock_problem(sight, list);
  add_tls_problems(sight, list);
  add_room_problems(sight, list);
  if (sight.overview != nullptr) sight.overview->add_own_problems(sight, list);
  add_keeper_problems(sight, list);
  if (sight.health != nullptr) sight.health->add_problems(sight, list);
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

  // The domain as a whole, then hosts, then guests.
  std::vector<ShownProblem> sorted() && {
    std::ranges::sort(list_, {}, [](const ShownProblem& one) {
      const int rank = !one.guests.empty() ? 2 : static_cast<int>(!one.hosts.empty());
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
  return shown_problems(sight, found_here(sight));
}

std::vector<ShownProblem> domain_problems(const StatusContext& sight) {
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  auto found = found_here(sight);
  add_link_problems(sight, found);
  add_health_problems(sight, found);
  add_balance_problems(sight, found);
  add_rule_problems(sight, found);
  if (sight.overview != nullptr) sight.overview->add_observed_problems(sight, found);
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
  return std::move(merge).sorted();
}

void LostGuests::note(const core::GuestView& view, api::GuestState state) {
  const auto& entry = view.entry;
  if (state == api::GuestState::lost && entry.wanted == Wanted::running &&
      entry.manager == Manager::wardom)
    names_[view.recorded_on].push_back(entry.name);
}

void LostGuests::add_problems(const Sight& sight, std::vector<ShownProblem>& problems) const {
  if (names_.empty()) return;
  std::set<std::string> told;
  for (const auto& problem : problems)
    if (!problem.is_note() && problem.guests.size() == 1) told.insert(problem.guests.front());
  const Names names(sight);
  for (const auto& host : sight.loop.member().hosts(sight.loop.now().at)) {
    const auto state = host.judged.state;
    const bool well = state == core::HostState::alive || state == core::HostState::maintenance ||
                      state == core::HostState::left;
    if (!well || !names_.contains(host.host)) continue;
    auto untold = names_.at(host.host);
    std::erase_if(untold, [&](const std::string& name) { return told.contains(name); });
    if (untold.empty()) continue;
    problems.push_back(
        names.show({"guest-lost"_problem, core::about_guests(untold), {{"last_host", host.host}}}));
  }
}

}  // namespace wardom::daemon
