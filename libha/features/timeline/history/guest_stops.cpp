#include "libha/features/timeline/history/guest_stops.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "libha/features/timeline/history/observation.hpp"

namespace wardom::history {
namespace {

// A guest that is paused by an I/O error again so soon after it was resumed has not been up.
constexpr std::int64_t kResumedForGoodMs = 10'000;
constexpr std::int64_t kLateReportsMs = 500;

// nullptr: it has not stopped.
const char* how_stopped(const port::GuestState& state) {
  switch (state.state) {
    case port::RunState::crashed:
      return "crashed";
    case port::RunState::paused_io_error:
      return "paused by an I/O error of a disk";
    case port::RunState::absent:
    case port::RunState::shut_off:
      break;
    case port::RunState::running:
    case port::RunState::in_shutdown:
    case port::RunState::paused:
    case port::RunState::unknown:
      return nullptr;
  }
  if (state.cause == port::StopCause::crashed) return "crashed";
  if (state.cause == port::StopCause::failed) return "off: its QEMU has died";
  return state.cause == port::StopCause::guest_shutdown ? "shut down" : "off";
}

}  // namespace

void GuestStops::on_sight(WallTime now) {
  if (!blind_since_) return;
  late_since_ = *std::exchange(blind_since_, std::nullopt);
  late_until_ = {now.ms + kLateReportsMs};
}

void GuestStops::on_state(const port::GuestState& state, WallTime earliest, WallTime now) {
  if (state.state == port::RunState::unknown) return;
  const auto found = stops_.find(state.guest);
  const char* how = how_stopped(state);
  if (how == nullptr) {
    if (found == stops_.end()) return;
    if (found->second.io_error)
      found->second.resumed = found->second.resumed.value_or(now);
    else
      stops_.erase(found);
    return;
  }
  const auto& own = loop_.member().own_table().guests;
  if (state.state == port::RunState::absent &&
      !std::ranges::contains(own, state.guest, &GuestEntry::guest))
    return forget(state.guest);
  if (found != stops_.end()) {
    const auto resumed = std::exchange(found->second.resumed, std::nullopt);
    if (!resumed || now.ms - resumed->ms < kResumedForGoodMs) return;
  }
  if (blind_since_) earliest = std::min(earliest, *blind_since_);
  if (now <= late_until_) earliest = std::min(earliest, late_since_);
  const bool exact = earliest == now;
  stops_[state.guest] = {
      earliest, exact,
      exact ? "libvirt reports " + state.name + " as " + how
            : state.name + " is not watched from here on, and is later found " + how,
      state.state == port::RunState::paused_io_error};
}

void GuestStops::explain(GuestId guest, const RecoveryId& recovery) {
  const auto found = stops_.find(guest);
  if (found == stops_.end()) return;
  auto& stop = found->second;
  if (stop.resumed || std::exchange(stop.explained, recovery) == recovery) return;
  record(loop_, stop.exact ? Observation::guest_down : Observation::guest_seen,
         {loop_.member().evidence().self(), guest, recovery}, stop.at, stop.text);
}

}  // namespace wardom::history
