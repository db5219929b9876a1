#include "libha/features/health/health_views.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/host_reports.hpp"

namespace wardom::daemon {
namespace {

using core::HealthState;
using HealthPlan = std::vector<api::HealthMove>;

constexpr Duration kHealthAskTimeout = std::chrono::seconds{3};

api::Collector collector_word(wire::Collector collector) {
  if (collector == wire::Collector::running) return api::Collector::running;
  return collector == wire::Collector::silent ? api::Collector::silent : api::Collector::absent;
}

core::DomainHealth judged_health(const Sight& sight) {
  return sight.loop.member().health(sight.loop.now().at);
}

// nullopt: that host's report is missing.
std::optional<wire::HealthSummary> summary_of(const Sight& sight, HostId host) {
  if (host == sight.self.id)
    return sight.health == nullptr ? wire::HealthSummary{} : sight.health->summary();
  if (sight.reports == nullptr) return std::nullopt;
  const auto* report = sight.reports->report_of(sight.loop.member(), host, sight.loop.now().at);
  return report == nullptr ? std::nullopt : std::optional(report->health);
}

core::HealthView view_of(const Sight& sight, HostId host) {
  const auto hosts = judged_health(sight).hosts;
  const auto found = std::ranges::find(hosts, host, &core::HealthView::host);
  return found == hosts.end() ? core::HealthView{host} : *found;
}

std::vector<api::HealthFinding> findings_list(const std::vector<core::Finding>& findings) {
  std::vector<api::HealthFinding> list;
  for (const auto& finding : findings) {
    list.push_back(mapping::WrittenAs<core::Finding>::to(health::bounded(finding)));
    list.back().rule.reset();  // only the host itself knows it
  }
  return list;
}

// Where the guests would go of hosts whose evacuation is only advice. One placement for all of
// them, and none unless somebody asks: it takes the loop's time.
std::map<HostId, HealthPlan> plans_of(const Sight& sight, const core::DomainHealth& judged) {
  const Names names(sight.config, sight.loop.member());
  std::vector<HostId> emptied;
  for (const auto& view : judged.hosts)
    if (view.state == HealthState::evacuating && !view.in_force) emptied.push_back(view.host);
  std::map<HostId, HealthPlan> plans;
  if (emptied.empty()) return plans;
  for (const auto& one : sight.loop.member().foresee(emptied, sight.loop.now().at))
    plans[one.from].push_back({one.seeker.name, names.host_name(one.place.target)});
  return plans;
}

api::HealthOfHost health_object(const Sight& sight, const core::HealthView& view, HealthPlan plan) {
  const Names names(sight.config, sight.loop.member());
  const auto summary = summary_of(sight, view.host);
  return {.name = names.host_text(view.host),
          .state = view.state,
          .reported = view.reported,
          .in_force = view.in_force,
          .latched = view.latched,
          .probation = view.probation,
          .sheds = view.sheds,
          .why = names.in_text(view.why),
          .brake = names.in_text(view.brake),
          .collector = summary ? std::optional(collector_word(summary->collector)) : std::nullopt,
          .findings = findings_list(summary.value_or(wire::HealthSummary{}).findings),
          .findings_omitted = summary ? summary->omitted : 0U,
          .plan = std::move(plan)};
}

// `only`: kNoHost for all hosts.
api::Health health_result(const Sight& sight, HostId only, bool with_plans = true) {
  const Names names(sight.config, sight.loop.member());
  const auto judged = judged_health(sight);
  api::Health result{sight.config.health.mode, !sight.loop.member().disarmed(),
                     sight.loop.now().wall.ms};
  auto plans = with_plans ? plans_of(sight, judged) : std::map<HostId, HealthPlan>{};
  for (const auto& view : judged.hosts) {
    if (only != kNoHost && view.host != only) continue;
    result.hosts.push_back(health_object(sight, view, std::move(plans[view.host])));
  }
  for (const auto& cause : judged.shared) {
    if (only != kNoHost && !std::ranges::contains(cause.hosts, only)) continue;
    result.shared.push_back(
        {to_text(cause.component), names.host_names(cause.hosts), names.in_text(cause.what)});
  }
  return result;
}

// "g1, g2 would migrate to n2; g3 would find no place"
std::string plan_text(const HealthPlan& plan) {
  std::map<std::string, std::vector<std::string>> by_target;
  for (const auto& move : plan) by_target[move.to.value_or("")].push_back(move.guest);
  std::vector<std::string> parts;
  parts.reserve(by_target.size());
  for (const auto& [to, guests] : by_target)
    parts.push_back(some_names(guests, 4) +
                    (to.empty() ? " would find no place" : " would migrate to " + to));
  return some_names(parts, 4);
}

std::string verdict_text(const core::HealthView& view) {
  if (view.state == HealthState::evacuating)
    return view.in_force ? "is being evacuated" : "would be evacuated";
  if (view.state == HealthState::quarantined)
    return view.in_force ? "is quarantined" : "would be quarantined";
  return view.reported > view.state ? "looks unhealthy" : "is worth a look";
}

core::Problem unhealthy_problem(const Sight& sight, const core::HealthView& view,
                                const HealthPlan& plan) {
  const bool ill = view.reported >= HealthState::quarantined;
  const auto& maintenance = sight.loop.member().maintenance(view.host);
  const bool emptied =
      (view.state == HealthState::evacuating && view.in_force) || (maintenance && maintenance->on);
  const bool may_empty = view.reported == HealthState::evacuating && !emptied;
  const bool advised =
      sight.config.health.mode == core::HealthMode::advise && view.state == view.reported;
  return {view.probation && !ill ? "host-unhealthy/probation"_problem : "host-unhealthy"_problem,
          core::about(view.host),
          {{"verdict", verdict_text(view)},
           {"why", core::Phrase{view.why}},
           {"limit", core::Phrase{view.brake}},
           {"plan", plan_text(plan)},
           {"may_empty", core::Flag{may_empty}},
           {"advised", core::Flag{may_empty && advised}},
           {"latched", core::Flag{view.latched}}},
          !ill};
}

// Pacemaker stops a guest that no host of the right colour can take. So probation, which a power
// cut gives to all hosts, does not count; nor does a state that a brake has lowered; and a host is
// red only while two others could take its guests.
HealthState state_for_pacemaker(const Sight& sight, const core::HealthView& own) {
  if (!own.in_force || own.reported < HealthState::quarantined) return HealthState::unknown;
  if (own.state != HealthState::evacuating)
    return own.state < own.reported ? HealthState::unknown : own.state;
  const auto judged = judged_health(sight).hosts;
  const auto others =
      std::ranges::count_if(sight.loop.member().hosts(sight.loop.now().at), [&](const auto& host) {
        const auto view = std::ranges::find(judged, host.host, &core::HealthView::host);
        return host.judged.state == core::HostState::alive && view != judged.end() &&
               view->state != HealthState::evacuating;
      });
  return others >= 2 ? HealthState::evacuating : HealthState::quarantined;
}

}  // namespace

api::Health domain_health(const Sight& sight) { return health_result(sight, kNoHost, false); }

api::Health own_health(const Sight& sight, bool with_plan) {
  auto result = health_result(sight, sight.self.id, with_plan);
  if (sight.health == nullptr) return result;
  auto& host = result.hosts.at(0);
  host.findings = findings_list(sight.health->report().health.findings);
  host.findings_omitted = 0;
  host.sources = sight.health->report().sources;
  return result;
}

void show_health(const Sight& sight, Relay* relay, const Call<api::GetHealth>& call) {
  const auto& name = call.request.host;
  if (name.empty()) return call.reply(health_result(sight, kNoHost));
  const auto* host = member_called(sight, name);
  if (host == nullptr) return call.answer(no_host(name));
  if (host->id == sight.self.id) return call.reply(own_health(sight, true));
  auto known = health_result(sight, host->id);
  if (relay == nullptr || !relay->why_unreachable(host->id).empty()) return call.reply(known);
  relay->ask(host->id, api::request_of<api::GetHealthHere>({}), kHealthAskTimeout,
             [later = call.later(), known = std::move(known)](const boost::json::value& line) {
               if (api::reply_of_line<api::GetHealthHere>(line)) return later.answer(line);
               later.reply(known);
             });
}

std::map<HostId, core::HealthView> health_by_host(const Sight& sight) {
  std::map<HostId, core::HealthView> by_host;
  for (const auto& view : judged_health(sight).hosts) by_host[view.host] = view;
  return by_host;
}

api::HealthHere health_here(const Sight& sight) {
  const auto view = view_of(sight, sight.self.id);
  const auto& wanted = sight.config.health;
  return {.state = view.state,
          .in_force = view.in_force,
          .for_pacemaker = state_for_pacemaker(sight, view),
          .why = Names(sight.config, sight.loop.member()).in_text(view.why),
          .collector = sight.health == nullptr ? api::Collector::absent
                                               : collector_word(sight.health->collector()),
          .wanted = wanted.given && wanted.mode != core::HealthMode::off};
}

void add_health_problems(const Sight& sight, std::vector<core::Problem>& list) {
  const auto judged = judged_health(sight);
  auto plans = plans_of(sight, judged);
  std::vector<HostId> explained;
  for (const auto& cause : judged.shared) {
    explained.insert(explained.end(), cause.hosts.begin(), cause.hosts.end());
    list.push_back(
        {"shared-health-problem"_problem, {cause.hosts}, {{"cause", core::Phrase{cause.what}}}});
  }
  const auto hosts = sight.loop.member().hosts(sight.loop.now().at);
  for (auto view : judged.hosts) {
    // Its death is the problem, and there is nothing to evacuate.
    const auto seen = std::ranges::find(hosts, view.host, &core::HostView::host);
    if (seen != hosts.end() && seen->judged.state == core::HostState::dead) continue;
    // The recorded reason keeps its first wording, and the host's report has the present figures.
    if (const auto summary = summary_of(sight, view.host);
        summary && !summary->findings.empty() && summary->state == view.reported && !view.probation)
      view.why = summary->findings.front().what;
    const bool ill = view.reported >= HealthState::quarantined;
    const bool acted_on = view.state >= HealthState::quarantined;
    const bool shares = std::ranges::contains(explained, view.host);
    if (std::max(view.state, view.reported) < HealthState::watch || (shares && !acted_on)) continue;
    // Probation as mere advice would follow every recovery.
    if (!ill && view.probation && !view.in_force && view.reported < HealthState::watch) continue;
    list.push_back(unhealthy_problem(sight, view, plans[view.host]));
  }
}

std::vector<std::string> health_facts(const Sight& sight, HostId host) {
  const auto view = view_of(sight, host);
  std::vector<std::string> facts;
  if (const auto summary = summary_of(sight, host))
    for (const auto& finding : summary->findings) facts.push_back("now: " + finding.what);
  if (view.state >= HealthState::quarantined || view.reported > view.state)
    facts.push_back("now: " + verdict_text(view) + ": " + view.why +
                    (view.brake.empty() ? "" : "; " + view.brake));
  return facts;
}

}  // namespace wardom::daemon
