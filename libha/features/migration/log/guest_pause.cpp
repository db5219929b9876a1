#include "libha/features/migration/log/guest_pause.hpp"

#include <algorithm>
#include <chrono>
#include <variant>

namespace wardom::history {
namespace {

// A guest that is gone is remembered for so long: its migration ends after that.
constexpr Duration kGoneGuestKept = std::chrono::hours{1};

bool is_gone(port::RunState state) {
  return state == port::RunState::absent || state == port::RunState::shut_off;
}

}  // namespace

void PauseWatch::before_turn(std::span<const runtime::Arrival> arrivals, core::Now now) {
  for (const auto& arrival : arrivals) {
    if (const auto* changed = std::get_if<port::GuestChanged>(&arrival))
      take(changed->now.guest, changed->now.state, now);
    else if (const auto* done = std::get_if<port::ActDone>(&arrival);
             done != nullptr && done->act == port::Act::resume && done->ok)
      take(done->guest, port::RunState::running, now);
    else if (std::holds_alternative<port::HypervisorDown>(arrival))
      guests_.clear();  // events are lost meanwhile
  }
}

void PauseWatch::take(GuestId guest, port::RunState state, core::Now now) {
  if (!guests_.contains(guest))
    std::erase_if(guests_, [&](const auto& one) {
      return is_gone(one.second.state) && now.at - one.second.at > kGoneGuestKept;
    });
  auto& seen = guests_[guest];
  if (state == seen.state) return;
  if (state == port::RunState::paused) seen.paused_at = now.wall;
  if (state == port::RunState::running) {
    seen.paused_at.reset();
    if (seen.state == port::RunState::paused && !seen.resumed_at) seen.resumed_at = now;
  }
  if (is_gone(state)) seen.resumed_at.reset();
  seen.state = state;
  seen.at = now.at;
}

std::optional<WallTime> PauseWatch::paused_at(GuestId guest) const {
  const auto found = guests_.find(guest);
  return found == guests_.end() ? std::nullopt : found->second.paused_at;
}

std::optional<core::Now> PauseWatch::resumed_at(GuestId guest) const {
  const auto found = guests_.find(guest);
  return found == guests_.end() ? std::nullopt : found->second.resumed_at;
}

// The answer has taken between none and all of the time in transit, which bounds the pause by the
// source's clock alone. The target's wall clock counts only where it falls within these bounds.
std::optional<GuestPause> pause_between(WallTime paused_at, const Resumption& resumption) {
  using std::chrono::milliseconds;
  const Duration most = milliseconds{resumption.answered.ms - paused_at.ms} - resumption.ago;
  if (most < Duration::zero()) return std::nullopt;
  const auto least = std::clamp(most - resumption.in_transit, Duration::zero(), most);
  const auto by_clocks = resumption.at.ms - paused_at.ms;
  // Wall times are whole milliseconds.
  const bool agree = by_clocks >= whole_ms(least) - 1 && by_clocks <= whole_ms(most) + 1;
  const auto length =
      agree ? std::clamp<Duration>(milliseconds{by_clocks}, least, most) : (least + most) / 2;
  return GuestPause{length, std::max(length - least, most - length)};
}

}  // namespace wardom::history
