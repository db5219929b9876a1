#include "libha/core/guests/announcement_gate.hpp"

#include <algorithm>
#include <optional>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/model/unrecorded.hpp"

namespace wardom::core {

void AnnouncementGate::tick(Instant now) {
  waits_until_ = Instant::never();
  std::optional<std::uint64_t> own;
  for (const HostId host : evidence_.members()) {
    const auto digest = digest_on(host, now);
    if (digest == 0) continue;
    auto& shown = shown_[host];
    // A change does not renew a wait in progress, which would then have no limit.
    if (const bool is_awaited = !shown.matched && now < shown.awaited_until; shown.digest != digest)
      shown = {digest, is_awaited ? shown.awaited_until : now + kAnnouncementTimeout};
    if (shown.matched) continue;
    if (!own) own = digest_of(board_.unrecorded_stamps());
    shown.matched = digest == *own;
    if (!shown.matched && now < shown.awaited_until)
      waits_until_ = std::min(waits_until_, shown.awaited_until);
  }
  if (waits_until_ == Instant::never()) held_back_.clear();
}

bool AnnouncementGate::admits(const Assignment& assignment, Turn& turn) {
  if (lacks_named(assignment)) return false;
  const auto* record = record_for(assignment);
  if (waits_until_ == Instant::never() || record == nullptr) return true;
  if (held_back_.insert(assignment.guest).second)
    turn.note({Severity::notice, "target", evidence_.self(), assignment.guest, assignment.recovery,
               Step::none,
               record->entry->name + " waits for another host's unrecorded definitions, for " +
                   wardom::to_text(kAnnouncementTimeout) + " at most"});
  return false;
}

// A migration brings the definition along.
const Claim* AnnouncementGate::record_for(const Assignment& assignment) const {
  return assignment.cause == Cause::migrate ? nullptr : find_record(board_, assignment.guest);
}

void AnnouncementGate::warn_of_missed(const Assignment& assignment, Turn& turn) const {
  const auto* record = record_for(assignment);
  if (record == nullptr) return;
  const auto missed = std::ranges::find_if(shown_, [&](const auto& one) {
    return !one.second.matched && digest_on(one.first, turn.now.at) != 0;
  });
  if (missed != shown_.end())
    turn.note({Severity::warning, "target", evidence_.self(), assignment.guest, assignment.recovery,
               Step::none,
               record->entry->name + ": " + host_text(missed->first) +
                   " has unrecorded definitions that may not have arrived here; check this "
                   "guest's disks, and Corosync's ring"});
}

bool AnnouncementGate::lacks_named(const Assignment& assignment) const {
  const auto* told = board_.announced(assignment.guest);
  return assignment.announced &&
         (told == nullptr || is_older(stamp_of(*told), *assignment.announced));
}

std::uint64_t AnnouncementGate::digest_on(HostId host, Instant now) const {
  const auto& member = evidence_.of(host);
  const bool is_heard = host != evidence_.self() && member.heard(now, evidence_.timing());
  return is_heard ? member.beats.newest->announcements : 0;
}

}  // namespace wardom::core
