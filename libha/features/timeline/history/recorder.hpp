// Watches the loop, and records what explains a recovery although no decision needs it: when the
// guests really stopped, and why (docs/internals/decisions/0043). The loop's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "libha/features/timeline/history/guest_stops.hpp"
#include "libha/features/timeline/history/last_run.hpp"
#include "libha/features/timeline/history/lease_log.hpp"
#include "libha/features/timeline/history/own_stalls.hpp"
#include "libha/features/timeline/history/peer_signs.hpp"
#include "libha/features/timeline/history/step_replay.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::history {

class Recorder {
 public:
  // The loop has the archive's steps already.
  Recorder(runtime::Loop& loop, const LastRun& last_run, LeaseLog::CountRequests count_requests);
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // Before each turn of the loop, with what that turn is given.
  void before_turn(std::span<const runtime::Arrival> arrivals);
  // For LoopEvents::amend.
  void amend(core::Note& note);
  void on_requests(GuestId guest, std::optional<std::uint64_t> completed) {
    lease_.on_requests(guest, completed);
  }

 private:
  void take(const runtime::Arrival& arrival, core::Now now);
  void record_boot(const LastRun& last_run);

  runtime::Loop& loop_;
  HostId self_;
  OwnStalls stalls_;
  LeaseLog lease_;
  GuestStops guests_;
  PeerSigns peers_;
  StepReplay replay_;
  Instant next_look_;
};

}  // namespace wardom::history
