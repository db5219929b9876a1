#include "libha/features/timeline/timeline.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/observation.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

// Names::guest() searches all guests for each one.
class GuestNames {
 public:
  explicit GuestNames(const core::Member& member) {
    for (auto& view : member.guests()) names_.emplace(view.entry.guest, std::move(view.entry.name));
  }
  std::string operator()(const GuestId& guest) const {
    const auto found = names_.find(guest);
    return found == names_.end() ? to_uuid(guest) : found->second;
  }

 private:
  std::map<GuestId, std::string> names_;
};

api::RecoverySummary summary(const Names& names, const runtime::Recovery& recovery,
                             const history::Incident& incident) {
  return {.id = recovery.id,
          .host = names.host_name(incident.host),
          .cause = to_text(incident.cause),
          .cause_text = describe(incident.cause),
          .proof = incident.proof,
          .first_sign = incident.first_sign(),
          .finished = recovery.finished,
          .unprotected = history::unprotected_guests(recovery)};
}

std::vector<api::GuestOutage> outages_of(const Sight& sight, const Names& names,
                                         const history::Incident& incident) {
  const GuestNames name_of(sight.loop.member());
  std::vector<api::GuestOutage> guests;
  guests.reserve(incident.guests.size());
  for (const auto& outage : incident.guests)
    guests.push_back({.name = name_of(outage.guest),
                      .from = names.host_name(incident.host),
                      .to = names.host_name(outage.to),
                      .down_ms = outage.down_ms(),
                      .down_bound = outage.since.bound,
                      .down_since_ms = outage.since.at,
                      .down_since = outage.since.what,
                      .result = outage.result});
  return guests;
}

api::TimelineStep step_object(std::int64_t t_ms, std::optional<std::string> on,
                              const std::string& what, const std::string& detail) {
  return {t_ms, std::move(on), what, detail, history::in_plain_words(detail)};
}

// What Pacemaker told this host of the victim while that recovery went on, and shortly after it.
void add_alert_steps(const Sight& sight, const runtime::Recovery& recovery, WallTime first,
                     std::vector<api::TimelineStep>& steps) {
  if (sight.pacemaker == nullptr || recovery.steps.empty()) return;
  constexpr std::int64_t kAfterMs = 60'000;
  const auto last = recovery.steps.back().at.ms + kAfterMs;
  for (const auto& alert : sight.pacemaker->alerts(recovery.victim())) {
    if (alert.at < first || alert.at.ms > last) continue;
    const auto t_ms = alert.at.ms - first.ms;
    const auto later =
        std::ranges::find_if(steps, [&](const auto& step) { return step.t_ms > t_ms; });
    steps.insert(later, step_object(t_ms, sight.self.name, "pacemaker", alert.text));
  }
}

}  // namespace

Result<api::Timeline> timeline(const Sight& sight, const api::TimelineRequest& request) {
  const auto& id = request.id;
  const auto& book = sight.loop.book();
  const auto names = Names::in_history(sight);
  const runtime::Recovery* recovery = book.last();
  if (!id.empty()) {
    recovery = nullptr;
    for (const auto* one : book.all())
      if (to_hex(one->id).starts_with(id)) recovery = one;
  }
  if (recovery == nullptr)
    return failure(!id.empty() ? "no recovery with id " + id +
                                     " is on record here; `wardomctl timeline --list` shows the ids"
                               : "no recovery is on record here");
  const auto incident = history::incident_of(book, *recovery);
  const auto first = incident.first_sign();
  api::Timeline shown{summary(names, *recovery, incident), {}, outages_of(sight, names, incident)};
  for (const auto* step : incident.steps)
    shown.steps.push_back(step_object(step->at.ms - first.ms, names.host_name(step->teller),
                                      step->step.text(),
                                      history::is(*step, history::Observation::unprotected)
                                          ? history::unprotected_text(step->text)
                                          : names.in_text(step->text)));
  add_alert_steps(sight, *recovery, first, shown.steps);
  return shown;
}

std::vector<api::ListedRecovery> timeline_list(const Sight& sight) {
  const auto& book = sight.loop.book();
  const auto names = Names::in_history(sight);
  const GuestNames name_of(sight.loop.member());
  std::vector<api::ListedRecovery> list;
  for (const auto* recovery : book.grounded()) {
    const auto incident = history::incident_of(book, *recovery);
    api::ListedRecovery row{summary(names, *recovery, incident)};
    const history::Outage* longest = nullptr;
    for (const auto& outage : incident.guests) {
      if (outage.stays()) continue;
      row.guests.push_back(name_of(outage.guest));
      if (!outage.until)
        row.not_restarted.push_back(name_of(outage.guest));
      else if (longest == nullptr || outage.down_ms() > longest->down_ms())
        longest = &outage;
    }
    if (longest != nullptr) {
      row.longest_down_ms = longest->down_ms();
      row.down_bound = longest->since.bound;
    }
    list.push_back(std::move(row));
  }
  return list;
}

}  // namespace wardom::daemon
