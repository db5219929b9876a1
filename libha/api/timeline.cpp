#include "libha/api/timeline.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <utility>
#include <vector>

#include "libha/wire/step_proof.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// The guests of a recovery, from its steps: where each came from and went to, and how long it was
// down: since its host's last sign, or since its host yielded it.
json::array recovered(const Names& names, const runtime::Recovery& recovery) {
  struct Row {
    HostId to;
    std::optional<std::int64_t> down_ms;
    std::string result{"assigned"};
    std::int64_t since_ms{0};
  };
  std::vector<std::pair<GuestId, Row>> rows;
  const auto first = recovery.first_sign();
  for (const auto& step : recovery.steps) {
    if (step.guest.is_zero()) continue;
    auto found = std::find_if(rows.begin(), rows.end(),
                              [&](const auto& row) { return row.first == step.guest; });
    const bool fresh = found == rows.end();
    if (fresh) found = rows.insert(rows.end(), {step.guest, {}});
    auto& row = found->second;
    if (fresh) row.since_ms = first.ms;
    if (step.step == core::Step::yielded) row.since_ms = step.at.ms;
    if (step.step == core::Step::yielded && fresh) row.result = "yielded";
    if (step.step == core::Step::assigned)
      row = {step.host, std::nullopt, "assigned", row.since_ms};
    if (step.step == core::Step::starting) row.result = "starting";
    if (step.step == core::Step::unplaced) row = {kNoHost, std::nullopt, "unplaced", row.since_ms};
    if (step.step == core::Step::refused && row.result != "running") row.result = "refused";
    if (step.step == core::Step::running)
      row = {step.host, step.at.ms - row.since_ms, "running", row.since_ms};
  }
  json::array guests;
  for (const auto& [guest, row] : rows) {
    json::value down = nullptr;
    if (row.down_ms) down = *row.down_ms;
    guests.push_back(json::object{{"name", names.guest(guest)},
                                  {"from", names.host(recovery.victim())},
                                  {"to", names.host(row.to)},
                                  {"down_ms", down},
                                  {"result", row.result}});
  }
  return guests;
}

// What Pacemaker told this host of the victim while that recovery went on, and shortly after it.
void add_alert_steps(const Sight& sight, const runtime::Recovery& recovery, json::array& steps) {
  if (sight.pacemaker == nullptr || recovery.steps.empty()) return;
  constexpr std::int64_t kAfterMs = 60'000;
  const auto first = recovery.first_sign();
  const auto last = recovery.steps.back().at.ms + kAfterMs;
  for (const auto& alert : sight.pacemaker->alerts(recovery.victim())) {
    if (alert.at < first || alert.at.ms > last) continue;
    const auto t_ms = alert.at.ms - first.ms;
    const auto later = std::find_if(steps.begin(), steps.end(), [&](const json::value& step) {
      return step.at("t_ms").to_number<std::int64_t>() > t_ms;
    });
    steps.insert(later, json::object{{"t_ms", t_ms},
                                     {"on", sight.self.name},
                                     {"what", "pacemaker"},
                                     {"detail", alert.text}});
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
    return failure(id ? "no recovery with id " + *id + " is on record here"
                      : "no recovery is on record here");
  const auto first = recovery->first_sign();
  json::array steps;
  std::string proof = "none";
  for (const auto& step : recovery->steps) {
    if (step.step == core::Step::verdict) proof = wire::proof_of(step).text();
    if (step.step == core::Step::yielded) proof = "yielded";
    std::string detail = names.in_text(step.text);
    steps.push_back(json::object{{"t_ms", step.at.ms - first.ms},
                                 {"on", names.host(step.teller)},
                                 {"what", step.step.text()},
                                 {"detail", detail}});
  }
  add_alert_steps(sight, *recovery, steps);
  return json::value(json::object{{"id", to_hex(recovery->id)},
                                  {"host", names.host(recovery->victim())},
                                  {"proof", proof},
                                  {"first_sign", first.ms},
                                  {"finished", recovery->finished},
                                  {"steps", steps},
                                  {"guests", recovered(names, *recovery)}});
}

}  // namespace wardom::daemon
