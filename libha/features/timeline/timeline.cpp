#include "libha/features/timeline/timeline.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/plain_words.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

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

json::value down_ms_of(const history::Outage& outage) {
  const auto down = outage.down_ms();
  return down ? json::value(*down) : json::value(nullptr);
}

// What `timeline` and a row of `timeline --list` have in common.
json::object summary(const Names& names, const runtime::Recovery& recovery,
                     const history::Incident& incident) {
  return {{"id", to_hex(recovery.id)},        {"host", names.host(incident.host)},
          {"cause", to_text(incident.cause)}, {"cause_text", describe(incident.cause)},
          {"proof", incident.proof},          {"first_sign", incident.first_sign().ms},
          {"finished", recovery.finished}};
}

json::array outages_of(const Sight& sight, const Names& names, const history::Incident& incident) {
  const GuestNames name_of(sight.loop.member());
  json::array guests;
  for (const auto& outage : incident.guests)
    guests.push_back(json::object{{"name", name_of(outage.guest)},
                                  {"from", names.host(incident.host)},
                                  {"to", names.host(outage.to)},
                                  {"down_ms", down_ms_of(outage)},
                                  {"down_bound", to_text(outage.since.bound)},
                                  {"down_since_ms", outage.since.at.ms},
                                  {"down_since", outage.since.what},
                                  {"result", outage.result}});
  return guests;
}

// `detail` keeps the stored wording, which scripts may match.
json::object step_object(std::int64_t t_ms, json::value on, const std::string& what,
                         const std::string& detail) {
  return {{"t_ms", t_ms},
          {"on", std::move(on)},
          {"what", what},
          {"detail", detail},
          {"text", history::in_plain_words(detail)}};
}

// What Pacemaker told this host of the victim while that recovery went on, and shortly after it.
void add_alert_steps(const Sight& sight, const runtime::Recovery& recovery, WallTime first,
                     json::array& steps) {
  if (sight.pacemaker == nullptr || recovery.steps.empty()) return;
  constexpr std::int64_t kAfterMs = 60'000;
  const auto last = recovery.steps.back().at.ms + kAfterMs;
  for (const auto& alert : sight.pacemaker->alerts(recovery.victim())) {
    if (alert.at < first || alert.at.ms > last) continue;
    const auto t_ms = alert.at.ms - first.ms;
    auto* const later = std::find_if(steps.begin(), steps.end(), [&](const json::value& step) {
      return step.at("t_ms").to_number<std::int64_t>() > t_ms;
    });
    steps.insert(later, step_object(t_ms, json::value(sight.self.name), "pacemaker", alert.text));
  }
}

}  // namespace

Result<json::value> timeline(const Sight& sight, const std::optional<std::string>& id) {
  const auto& book = sight.loop.book();
  const Names names(sight.config, sight.loop.member());
  const runtime::Recovery* recovery = book.last();
  if (id) {
    recovery = nullptr;
    for (const auto* one : book.all())
      if (to_hex(one->id).starts_with(*id)) recovery = one;
  }
  if (recovery == nullptr)
    return failure(id ? "no recovery with id " + *id +
                            " is on record here; `wardomctl timeline --list` shows the ids"
                      : "no recovery is on record here");
  const auto incident = history::incident_of(book, *recovery);
  const auto first = incident.first_sign();
  json::array steps;
  for (const auto* step : incident.steps)
    steps.push_back(step_object(step->at.ms - first.ms, names.host(step->teller), step->step.text(),
                                names.in_text(step->text)));
  add_alert_steps(sight, *recovery, first, steps);
  auto shown = summary(names, *recovery, incident);
  shown["steps"] = std::move(steps);
  shown["guests"] = outages_of(sight, names, incident);
  return json::value(std::move(shown));
}

json::value timeline_list(const Sight& sight) {
  const auto& book = sight.loop.book();
  const Names names(sight.config, sight.loop.member());
  const GuestNames name_of(sight.loop.member());
  json::array list;
  for (const auto* recovery : book.grounded()) {
    const auto incident = history::incident_of(book, *recovery);
    json::array guests;
    json::array not_restarted;
    const history::Outage* longest = nullptr;
    for (const auto& outage : incident.guests) {
      if (outage.stays()) continue;
      guests.emplace_back(name_of(outage.guest));
      if (!outage.until)
        not_restarted.emplace_back(name_of(outage.guest));
      else if (longest == nullptr || outage.down_ms() > longest->down_ms())
        longest = &outage;
    }
    auto row = summary(names, *recovery, incident);
    row["guests"] = std::move(guests);
    row["not_restarted"] = std::move(not_restarted);
    row["longest_down_ms"] = longest == nullptr ? json::value() : down_ms_of(*longest);
    row["down_bound"] =
        longest == nullptr ? json::value() : json::value(to_text(longest->since.bound));
    list.push_back(std::move(row));
  }
  return list;
}

}  // namespace wardom::daemon
