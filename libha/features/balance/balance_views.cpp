#include "libha/features/balance/balance_views.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/features/guests/rule_status.hpp"
#include "libha/features/health/health_views.hpp"

namespace wardom::daemon {
namespace {

using core::BalanceHold;

constexpr std::size_t kMovesInNote = 4;

core::BalanceView balance_now(const Sight& sight) {
  return sight.loop.member().balance(sight.loop.now().at);
}

api::BalanceMove move_object(const Names& names, const core::BalanceMove& move) {
  const auto tenths = [](double value) { return std::round(value * 10) / 10; };
  return {.guest = move.name,
          .route = {to_uuid(move.guest), names.host_text(move.from), names.host_text(move.to)},
          .reason = to_text(move.reason),
          .why = names.in_text(move.why),
          .gain_cpu_s = tenths(move.gain),
          .cost_cpu_s = tenths(move.cost),
          .time_ms = whole_ms(move.time)};
}

api::BalanceLoad use_object(const core::HostUse& use) {
  return {(use.cpu + 5) / 10, (use.memory + 5) / 10};
}

api::BalanceAdvice moves_and_conflicts(const Names& names, const core::BalancePlan& plan) {
  api::BalanceAdvice advice{.conflicts = plan.conflicts};
  for (const auto& move : plan.moves) advice.moves.push_back(move_object(names, move));
  for (auto& conflict : advice.conflicts) conflict.what = names.in_text(conflict.what);
  return advice;
}

// `collector`: the state of its wardom-health, as `wardomctl health` has it.
std::string why_without_figures(const Sight& sight, std::optional<api::Collector> collector) {
  const std::string start = "; start it there with `systemctl enable --now wardom-health`";
  if (collector == api::Collector::absent)
    return "wardom-health does not run, or [health] mode is off" + start;
  if (collector == api::Collector::silent) return "wardom-health has stopped reporting" + start;
  if (sight.loop.member().level() < kSecondLevel)
    return "hosts tell their figures from format level 2 on; upgrade all of them";
  if (!collector) return "its wardomd does not report; see `wardomctl status`";
  return "none have come lately; the first take up to two intervals of " +
         wardom::to_text(sight.config.balance.interval) + ", and need its libvirt to answer";
}

// Every host of the domain: also those that take no part, with the reason.
std::vector<api::BalanceHost> planned_hosts(const Sight& sight, const core::BalancePlan& plan) {
  const Names names(sight.config, sight.loop.member());
  std::map<std::string, std::optional<api::Collector>> collectors;
  const auto health = domain_health(sight);
  for (const auto& host : health.hosts) collectors[host.name] = host.collector;
  std::vector<api::BalanceHost> hosts;
  for (const auto& view : sight.loop.member().hosts(sight.loop.now().at)) {
    const auto name = names.host_text(view.host);
    const auto planned = std::ranges::find(plan.hosts, view.host, &core::HostBalance::host);
    const bool known = planned != plan.hosts.end() && planned->known;
    api::BalanceHost host{name, known};
    if (known) {
      host.before = use_object(planned->before);
      host.after = use_object(planned->after);
    } else if (planned != plan.hosts.end()) {
      host.why = "no fresh figures: " + why_without_figures(sight, collectors[name]);
    } else {
      host.why = "takes no guests now (" + std::string(to_text(view.judged.state)) +
                 "); see `wardomctl why " + name + "`";
    }
    hosts.push_back(std::move(host));
  }
  return hosts;
}

// A rule that the plan neither fixes nor calls a conflict waits for something that passes.
std::vector<core::RuleConflict> postponed_rules(const Sight& sight, const core::BalancePlan& plan) {
  auto rules = broken_rules(sight);
  std::set<std::string> named;
  for (const auto& move : plan.moves) named.insert(move.name);
  for (const auto& conflict : plan.conflicts)
    named.insert(conflict.guests.begin(), conflict.guests.end());
  std::erase_if(rules, [&](const auto& rule) {
    return std::ranges::any_of(rule.guests, [&](const auto& name) { return named.contains(name); });
  });
  const auto& member = sight.loop.member();
  for (auto& rule : rules) {
    const auto guest = member.guest_called(rule.guests.back());
    const bool has_figures = guest && member.capacity().demands().fresh(
                                          guest->entry.guest, guest->owner, sight.loop.now().at);
    rule.what += "; " + rule.guests.back() +
                 (has_figures ? " is not free to go now, or no host is open to it"
                              : " has no figures of its load yet") +
                 ". `wardomctl guest migrate " + shell_word(rule.guests.back()) +
                 "` migrates it now, or says why it cannot";
  }
  return rules;
}

api::BalanceSummary mode_object(const Names& names, const core::BalanceView& view,
                                const core::BalancePolicy& policy) {
  api::BalanceSummary summary{.mode = to_text(policy.mode),
                              .in_force = view.in_force,
                              .kept_from_acting_by = names.host_name(view.cautious),
                              .goal = to_text(policy.goal),
                              .eagerness = policy.eagerness,
                              .interval_ms = whole_ms(policy.interval)};
  if (view.hold != BalanceHold::none) summary.held = {to_text(view.hold), names.in_text(view.why)};
  for (const auto& one : view.under_way) summary.round.push_back(move_object(names, one.move));
  return summary;
}

bool any_host_tells_figures(const Sight& sight) {
  const auto& member = sight.loop.member();
  return std::ranges::any_of(member.evidence().members(), [&](HostId host) {
    return member.capacity().demands().fresh(host, sight.loop.now().at) != nullptr;
  });
}

std::string move_text(const Names& names, const core::BalanceMove& move) {
  return move.name + " from " + names.host_text(move.from) + " to " + names.host_text(move.to);
}

core::Problem conflict_problem(const core::RuleConflict& conflict) {
  auto what = conflict.what;
  if (const auto names = some_names(conflict.guests) + ": "; what.starts_with(names))
    what.erase(0, names.size());
  return {"rules-conflict"_problem,
          core::about_guests(conflict.guests),
          {{"conflict", core::Phrase{what}}}};
}

core::Problem moves_note(core::ProblemId id, core::Subjects about,
                         const std::vector<std::string>& moves) {
  return {id, std::move(about), {{"moves", some_names(moves, kMovesInNote)}}};
}

}  // namespace

std::string apply_refusal(const core::BalanceView& view, bool outside_windows) {
  if (view.hold == BalanceHold::figures) return view.why + " See `wardomctl balance plan`";
  if (view.hold != BalanceHold::none && view.hold != BalanceHold::off &&
      view.hold != BalanceHold::window)
    return view.why + "; see `wardomctl status`";
  if (!view.under_way.empty())
    return "a round of balancing is under way; `wardomctl balance status` shows it";
  if (view.hold == BalanceHold::window && !outside_windows)
    return view.why + "; give --now to migrate all the same";
  return {};
}

api::BalanceState balance_state(const Sight& sight) {
  const Names names(sight.config, sight.loop.member());
  const auto view = balance_now(sight);
  api::BalanceState state{mode_object(names, view, view.policy), sight.loop.now().wall};
  if (view.advice) state.advice = moves_and_conflicts(names, view.advice->plan);
  return state;
}

api::BalancePlan shown_plan(const Sight& sight, const core::BalancePolicy& policy,
                            const core::BalancePlan& plan) {
  const Names names(sight.config, sight.loop.member());
  return {mode_object(names, balance_now(sight), policy), moves_and_conflicts(names, plan),
          planned_hosts(sight, plan), postponed_rules(sight, plan)};
}

void add_balance_problems(const Sight& sight, std::vector<core::Problem>& list) {
  if (!any_host_tells_figures(sight)) return;
  const Names names(sight.config, sight.loop.member());
  const auto view = balance_now(sight);
  const auto domain = core::about(sight.self.domain);
  std::vector<std::string> made;
  for (const auto& one : view.recent)
    if (one.result == core::MoveResult::done &&
        sight.loop.now().wall.ms - one.at.ms < whole_ms(kBalancedLately))
      made.push_back(move_text(names, one.move));
  if (!made.empty()) list.push_back(moves_note("balanced-lately"_problem, domain, made));
  if (view.cautious != kNoHost)
    list.push_back({"balance-mode-differs"_problem, core::about(view.cautious)});
  if (!view.advice || view.policy.mode == core::BalanceMode::off) return;
  for (const auto& conflict : view.advice->plan.conflicts)
    list.push_back(conflict_problem(conflict));
  std::vector<std::string> advised;
  advised.reserve(view.advice->plan.moves.size());
  for (const auto& move : view.advice->plan.moves) advised.push_back(move_text(names, move));
  if (!advised.empty() && !view.in_force)
    list.push_back(moves_note("balance-advice"_problem, domain, advised));
}

std::optional<core::Problem> applied_note(
    const std::vector<const history::MigrationRecord*>& records, const HostConfig& host,
    WallTime now) {
  std::vector<std::string> made;
  for (const auto* record : records)
    if (record->cause == core::MigrationCause::balance && !record->by.empty() &&
        record->from == host.name && record->state == history::MigrationState::done &&
        now.ms - record->ended_at.value_or(WallTime{}).ms < whole_ms(kBalancedLately))
      made.push_back(record->name + " to " + record->to);
  if (made.empty()) return std::nullopt;
  return moves_note("balanced-lately/by-hand"_problem, core::about(host.id), made);
}

}  // namespace wardom::daemon
