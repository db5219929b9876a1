#include "libha/core/guests/hang_detector.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace wardom::core {

bool HangDetector::on_probed(const GuestProbed& probed, Now now) {
  const auto* own = table_.loaded() ? table_.find_held(probed.guest) : nullptr;
  if (own == nullptr || own->generation != probed.generation || !own->hang.watches()) return false;
  const Watched fresh{own->generation, own->hang.alive_when, now.at};
  const auto [at, added] = watched_.try_emplace(probed.guest, fresh);
  auto& watched = at->second;
  // The first probe may have begun under an earlier rule, so its answer is not that of this sign.
  const bool first = added || watched.generation != fresh.generation || watched.sign != fresh.sign;
  if (first) watched = fresh;
  const bool lives = probed.result == GuestProbed::Result::silent
                         ? probed.activity != watched.activity
                         : probed.result != GuestProbed::Result::excused;
  // Counters that fall are those of a QEMU that somebody has started anew, or of a guest that has
  // rebooted or closed its agent.
  if (probed.result != GuestProbed::Result::excused && probed.activity < watched.activity)
    watched = fresh;
  if (probed.result != GuestProbed::Result::silent)
    watched.silent_since.reset();
  else if (!watched.silent_since || probed.activity != watched.activity ||
           is_stale(watched, now.at))
    watched.silent_since = now;
  if (probed.result == GuestProbed::Result::answers && !first) watched.has_answered = true;
  if (probed.result != GuestProbed::Result::excused) watched.activity = probed.activity;
  watched.probed = now.at;
  return lives;
}

void HangDetector::excuse(GuestId guest) {
  if (const auto found = watched_.find(guest); found != watched_.end())
    found->second.silent_since.reset();
}

// A probe of a silent agent takes some seconds, and several may wait for one another.
bool HangDetector::is_stale(const Watched& watched, Instant now) const {
  return now - watched.probed > std::max<Duration>(policy_.hang_after / 2, kHangAfterMin * 2);
}

// Early enough for other hosts to have read it by the time that their guests count as hung.
bool HangDetector::is_published(const Watched& watched) const {
  return watched.has_answered && watched.silent_for() >= policy_.hang_after / 3;
}

void HangDetector::tick(Instant now) {
  std::erase_if(watched_, [&](const auto& one) {
    const auto* own = table_.find_held(one.first);
    return own == nullptr || own->generation != one.second.generation ||
           own->hang.alive_when != one.second.sign;
  });
  std::vector<WallTime> silences;
  for (auto& [guest, watched] : watched_) {
    if (is_stale(watched, now)) watched.silent_since.reset();
    if (watched.silent_since && is_published(watched))
      silences.push_back(watched.silent_since->wall);
  }
  std::ranges::sort(silences, std::greater{});
  if (silences.size() > kMaxSilences) silences.resize(kMaxSilences);
  if (silences != table_.content().silences) table_.change().silences = std::move(silences);
}

bool HangDetector::has_company(GuestId guest, WallTime since) const {
  const auto is_near = [&](WallTime other) {
    return other.ms >= since.ms - whole_ms(policy_.hang_after) &&
           other.ms <= since.ms + whole_ms(policy_.hang_after);
  };
  const auto& board = table_.board();
  return std::ranges::any_of(watched_,
                             [&](const auto& one) {
                               const auto& other = one.second;
                               return one.first != guest && is_published(other) &&
                                      is_near(other.silent_since->wall);
                             }) ||
         std::ranges::any_of(board.members(), [&](HostId host) {
           return host != table_.self() &&
                  std::ranges::any_of(board.table(host).record.silences, is_near);
         });
}

HangDetector::State HangDetector::state_of(GuestId guest) const {
  const auto found = watched_.find(guest);
  if (found == watched_.end()) return State::well;
  const auto& watched = found->second;
  const auto watched_for = watched.probed - watched.since;
  if (!watched.silent_since || watched_for < std::max(policy_.hang_grace, policy_.hang_after))
    return State::well;
  if (!watched.has_answered) return State::never_answered;
  if (watched.silent_for() < policy_.hang_after) return State::well;
  return has_company(guest, watched.silent_since->wall) ? State::silent_with_others : State::hung;
}

std::vector<GuestId> HangDetector::silent_guests() const {
  std::vector<GuestId> guests;
  for (const auto& [guest, watched] : watched_)
    if (watched.silent_since) guests.push_back(guest);
  return guests;
}

}  // namespace wardom::core
