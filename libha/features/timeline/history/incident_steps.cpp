#include "libha/features/timeline/history/incident_steps.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <utility>

#include "libha/features/timeline/history/observation.hpp"
#include "libha/wire/step_proof.hpp"

namespace wardom::history {
namespace {

using runtime::RecordBook;
using runtime::Recovery;

// Hosts date the same event differently: one by its last acknowledgement, one by its last read.
constexpr std::int64_t kLeadMs = 5000;

bool contains(const Recovery& recovery, const auto& name) {
  return std::ranges::any_of(recovery.steps,
                             [&](const auto& step) { return step.step.text() == to_text(name); });
}

// A decider that died or was restarted has left one, and so has a host that booted before a proof.
void add_inquiries(const RecordBook& book, const Recovery& recovery, Steps& steps) {
  const HostId host = recovery.victim();
  const bool dated = contains(recovery, core::Step::last_sign);
  WallTime from{dated ? recovery.first_sign().ms - kLeadMs : 0};
  const Recovery* newest = nullptr;
  for (const auto* other : book.all()) {
    if (other == &recovery || other->first_sign() > *recovery.grounded || other->victim() != host)
      continue;
    if (other->grounded && *other->grounded < *recovery.grounded &&
        contains(*other, core::Step::verdict))
      from = std::max(from, *other->grounded);
    if (!other->grounded && !contains(*other, Observation::heard_again) &&
        (newest == nullptr || other->first_sign() > newest->first_sign()))
      newest = other;
  }
  if (newest == nullptr || newest->first_sign() < from) return;
  for (const auto& step : newest->steps) steps.push_back(&step);
  // Of two last signs the earlier one counts.
  std::ranges::stable_sort(steps, {}, &wire::StepMessage::at);
  bool seen = false;
  std::erase_if(steps, [&](const auto* step) {
    return step->step == core::Step::last_sign && std::exchange(seen, true);
  });
}

// Where no sign of the host is known, the latest time at which it still ran stands in.
void add_last_known(const RecordBook& book, const Recovery& recovery, Steps& steps) {
  const auto unwatched = [](const auto* step) { return is(*step, Observation::unwatched); };
  const auto dates = [](const auto* step) { return step->step == core::Step::last_sign; };
  if (std::ranges::any_of(steps, dates)) {
    std::erase_if(steps, unwatched);
    return;
  }
  const auto found = std::ranges::find_if(steps, unwatched);
  if (found == steps.end()) return;
  for (const auto& event : book.events(recovery.victim()))
    if (is(event, Observation::last_alive) && event.at > (*found)->at &&
        event.at < *recovery.grounded)
      *found = &event;
}

void add_events(const RecordBook& book, const Recovery& recovery, bool dead, Steps& steps) {
  const WallTime first = std::ranges::min(steps, {}, &wire::StepMessage::at)->at;
  const WallTime last = recovery.steps.back().at;
  Steps events;
  for (const auto& event : book.events(recovery.victim())) {
    if (event.at.ms < first.ms - kLeadMs || is(event, Observation::last_alive)) continue;
    if (is(event, Observation::health) || is(event, Observation::health_action) ||
        is(event, Observation::migrated) || is(event, Observation::screenshot))
      continue;
    const bool booted = is(event, Observation::booted);
    if (booted && event.at < first) {
      events.clear();
      continue;
    }
    if (event.at <= last || (dead && booted)) events.push_back(&event);
    // A host that stays up has not booted because of this.
    if (booted || (event.at > last && is(event, Observation::storage_back))) break;
  }
  std::set<GuestId> with_last_io;
  for (auto at = events.rbegin(); at != events.rend(); ++at)
    if (!is(**at, Observation::last_io) || with_last_io.insert((*at)->guest).second)
      steps.push_back(*at);
}

// The host's own word on its storage replaces what another host has seen of the same.
void drop_repeated_loss(Steps& steps) {
  const auto all = steps;
  std::erase_if(steps, [&](const auto* step) {
    return is(*step, Observation::last_write) && std::ranges::any_of(all, [&](const auto* own) {
             return is(*own, Observation::storage_lost) &&
                    std::abs(own->at.ms - step->at.ms) < whole_ms(kStorageStall);
           });
  });
}

}  // namespace

Steps steps_around(const RecordBook& book, const Recovery& recovery) {
  Steps steps;
  for (const auto& step : recovery.steps) steps.push_back(&step);
  if (steps.empty()) return steps;
  const bool dead = std::ranges::any_of(recovery.steps, wire::is_proof);
  if (dead) {
    add_inquiries(book, recovery, steps);
    add_last_known(book, recovery, steps);
  }
  add_events(book, recovery, dead, steps);
  drop_repeated_loss(steps);
  std::ranges::stable_sort(steps, {}, &wire::StepMessage::at);
  return steps;
}

}  // namespace wardom::history
