#include "libha/core/health/event_rules.hpp"

#include <algorithm>
#include <vector>

#include "libha/core/base/digest.hpp"

namespace wardom::core::judging {
namespace {

bool is_grave(FaultKind kind) {
  return kind != FaultKind::other && kind != FaultKind::corrected_error &&
         kind != FaultKind::io_error;
}

void tell_old(const FaultEvent& event, Round& round) {
  round
      .say(event.component, event.part, "old-entry", HealthState::watch,
           subject(event.component, event.part) + " has had " + errors_text(event.kind, 1) +
               evidence(event.text) + ", by a log entry that may be long past")
      .after(1);
}

}  // namespace

void EventRules::judge(const Sample& sample, std::span<const std::string> ignored,
                       const std::function<Need(std::string_view)>& drive_need, Round& round) {
  std::vector<NewErrors> fresh;
  const std::size_t count = std::min(sample.events.size(), kMaxSampleEvents);
  for (const FaultEvent& event : std::span{sample.events}.first(count)) {
    if (event.kind == FaultKind::other || std::ranges::contains(ignored, event.part) ||
        !is_new(sample.source, event))
      continue;
    if (event.old) {
      if (is_grave(event.kind)) tell_old(event, round);
      continue;
    }
    const auto same = std::ranges::find_if(fresh, [&](const NewErrors& errors) {
      return errors.component == event.component && errors.kind == event.kind &&
             errors.part == event.part;
    });
    if (same != fresh.end())
      ++same->count;
    else
      fresh.push_back({event.component, event.part, Need::unknown, event.kind, 1, event.text});
  }
  for (NewErrors& errors : fresh) {
    if (errors.component == Component::disk && errors.kind == FaultKind::io_error)
      errors.need = drive_need(errors.part);
    std::pair key{errors.component, cut_to(errors.part, kMaxPartNameBytes)};
    if (tallies_.size() >= kMaxEventParts && !tallies_.contains(key)) key.second.clear();
    tallies_[key].add(errors, round);
  }
}

bool EventRules::is_new(const std::string& source, const FaultEvent& event) {
  if (event.id.empty()) return true;
  Digest digest;
  for (const char c : source + '\n' + event.id) digest.byte(static_cast<unsigned char>(c));
  Seen& seen = is_grave(event.kind) ? grave_ : mild_;
  if (!seen.ids.insert(digest.value()).second) return false;
  seen.oldest_first.push_back(digest.value());
  if (seen.oldest_first.size() > kMaxRememberedEvents) {
    seen.ids.erase(seen.oldest_first.front());
    seen.oldest_first.pop_front();
  }
  return true;
}

}  // namespace wardom::core::judging
