#include "libha/features/status/why.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "libha/api/guest_state_text.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/proof_text.hpp"
#include "libha/features/status/problems.hpp"
#include "libha/features/status/why_answer.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/observation.hpp"
#include "libha/features/timeline/history/plain_words.hpp"
#include "libha/wire/step_proof.hpp"

namespace wardom::daemon {
namespace {

using Facts = std::vector<runtime::Fact>;

// So many of the newest recoveries are explained with their causes.
constexpr std::size_t kExplainedRecoveries = 5;

runtime::Fact fact_of(const wire::StepMessage& step) {
  return {step.at, step.source, step.text, step.teller};
}

template <class Concerns>
std::vector<const runtime::Recovery*> newest_recoveries(const Sight& sight, Concerns concerns) {
  auto found = sight.loop.book().grounded();
  std::erase_if(found, [&](const runtime::Recovery* recovery) { return !concerns(*recovery); });
  if (found.size() > kExplainedRecoveries)
    found.erase(found.begin(), found.end() - kExplainedRecoveries);
  return found;
}

std::vector<const runtime::Recovery*> recoveries_of(const Sight& sight, HostId host) {
  return newest_recoveries(sight, [&](const auto& one) { return one.victim() == host; });
}

std::vector<const runtime::Recovery*> recoveries_of(const Sight& sight, GuestId guest) {
  return newest_recoveries(sight, [&](const auto& one) {
    return std::ranges::contains(one.steps, guest, &wire::StepMessage::guest);
  });
}

template <class Id>
const runtime::Recovery* last_recovery(const Sight& sight, Id id) {
  const auto all = recoveries_of(sight, id);
  return all.empty() ? nullptr : all.back();
}

runtime::Fact cause_fact(const runtime::Recovery& recovery, const history::Incident& incident) {
  return {*recovery.grounded, "timeline",
          "recovery " + to_hex(recovery.id).substr(0, 12) + " of " +
              core::host_text(incident.host) + "; cause: " + describe(incident.cause)};
}

Facts facts_about(const Sight& sight, HostId host) {
  const auto& book = sight.loop.book();
  Facts facts(book.about(host).begin(), book.about(host).end());
  if (sight.pacemaker != nullptr)
    for (const auto& alert : sight.pacemaker->alerts(host))
      facts.push_back({alert.at, "pacemaker", alert.text});
  for (const auto* recovery : recoveries_of(sight, host))
    facts.push_back(cause_fact(*recovery, history::incident_of(book, *recovery)));
  return facts;
}

// What befalls a host's guests with it.
bool concerns_guests(const wire::StepMessage& step) {
  using enum history::Observation;
  const auto any_of = [&](auto... kinds) { return (history::is(step, kinds) || ...); };
  return step.step == core::Step::last_sign || wire::is_proof(step) ||
         any_of(storage_lost, storage_back, no_volume, kill, reset, last_write, last_heard);
}

Facts facts_about(const Sight& sight, const core::GuestView& view) {
  const auto& book = sight.loop.book();
  const auto& entry = view.entry;
  Facts facts(book.about(entry.guest).begin(), book.about(entry.guest).end());
  for (const auto& event : book.events(view.owner))
    if (event.at >= entry.since && concerns_guests(event)) facts.push_back(fact_of(event));
  for (const auto* recovery : recoveries_of(sight, entry.guest)) {
    const auto incident = history::incident_of(book, *recovery);
    for (const auto* step : incident.steps)
      if (concerns_guests(*step)) facts.push_back(fact_of(*step));
    facts.push_back(cause_fact(*recovery, incident));
    for (const auto& outage : incident.guests)
      if (outage.guest == entry.guest && outage.until)
        facts.push_back(
            {*outage.until, "timeline",
             entry.name + " " + outage.down_text() + ", counted from " + outage.since.what});
  }
  return facts;
}

// By time, each once; then what holds now.
std::vector<api::WhyFact> chain_of(const Sight& sight, const Names& names, Facts facts,
                                   const Facts& now) {
  std::ranges::stable_sort(facts, {}, &runtime::Fact::at);
  std::vector<api::WhyFact> chain;
  const auto add = [&](const runtime::Fact& fact) {
    const bool is_name = fact.source == to_text(history::Observation::unprotected);
    chain.push_back({fact.at, names.host_text(fact.teller == kNoHost ? sight.self.id : fact.teller),
                     fact.source,
                     is_name ? history::unprotected_text(fact.what)
                             : history::without_internal_terms(names.in_text(fact.what))});
  };
  for (auto at = facts.begin(); at != facts.end(); ++at) {
    const auto same_time = std::ranges::lower_bound(facts, at->at, {}, &runtime::Fact::at);
    if (std::ranges::find(same_time, at, at->what, &runtime::Fact::what) == at) add(*at);
  }
  for (const auto& fact : now) add(fact);
  return chain;
}

// Of a guest that is not protected, Wardom knows only the problems and notes that name it.
std::optional<api::Why> about_unprotected(const StatusContext& sight, const std::string& name) {
  const auto all = domain_problems(sight);
  auto problems = problem_list(all, false, name);
  if (problems.empty()) problems = problem_list(all, true, name);
  std::erase_if(problems,
                [&](const auto& one) { return !std::ranges::contains(one.guests, name); });
  if (problems.empty()) return std::nullopt;
  return api::Why{name, api::WhyKind::guest,          "unprotected",
                  {},   {name + " is not protected"}, problems};
}

}  // namespace

Result<api::Why> why(const StatusContext& sight, const api::WhyRequest& request) {
  const auto& about = request.about;
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const auto names = Names::in_history(sight);
  for (const auto& view : member.hosts(now.at)) {
    if (Names(sight).host_text(view.host) != about) continue;  // a successor may have its name
    Facts present{{now.wall, "judge", "now: " + view.judged.because()}};
    if (silent(view.judged.state))
      present.push_back({now.wall, "proof", proof_text(sight, view, now.at)});
    for (auto& fact : health_facts(sight, view.host))
      present.push_back({now.wall, "health", std::move(fact)});
    return api::Why{about,
                    api::WhyKind::host,
                    core::to_text(view.judged.state),
                    chain_of(sight, names, facts_about(sight, view.host), present),
                    answer_about(sight, view, last_recovery(sight, view.host)),
                    problem_list(domain_problems(sight), false, about)};
  }
  if (const auto view = member.guest_called(about)) {
    const auto state = guest_state(sight, *view);
    std::string text = "now: " + api::plain_state(state, guest_condition(sight, *view, state));
    if (other_domain_of(sight, *view) == nullptr)
      text +=
          view->owner == kNoHost ? ", and no host has it" : " on " + core::host_text(view->owner);
    if (!view->entry.reason.empty()) text += ": " + view->entry.reason;
    return api::Why{about,
                    api::WhyKind::guest,
                    api::word_of(state),
                    chain_of(sight, names, facts_about(sight, *view), {{now.wall, "volume", text}}),
                    answer_about(sight, *view, last_recovery(sight, view->entry.guest)),
                    problem_list(domain_problems(sight), false, view->entry.name)};
  }
  if (auto known = about_unprotected(sight, about)) return *known;
  return failure("no host or protected guest is called \"" + about +
                 "\"; `wardomctl status` lists them");
}

}  // namespace wardom::daemon
