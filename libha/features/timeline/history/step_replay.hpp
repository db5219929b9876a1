// Sends recorded steps again when the ring changes, so that every host has the same history. A
// host takes each step once. The loop's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "libha/runtime/loop.hpp"

namespace wardom::history {

// The newest steps that are sent: by one host of the larger part, and by each host of the smaller.
inline constexpr std::size_t kMaxReplayed = 2000;
inline constexpr std::size_t kMaxReplayedOwn = 200;

class StepReplay {
 public:
  explicit StepReplay(runtime::Loop& loop) : loop_(loop) {}

  // The hosts whose wardomd is in the ring; none: the ring is lost.
  void on_members(const std::vector<HostId>& daemons, Instant now);
  // Sends a few: the ring's queue is shared with requests that people wait for.
  void send_some(Instant now);

 private:
  enum class Scope : std::uint8_t { nothing, own, all };

  void queue(Scope scope);

  runtime::Loop& loop_;
  std::vector<HostId> members_;
  Scope under_way_{Scope::nothing};
  Scope repeat_{Scope::nothing};
  Instant repeat_at_;
  std::deque<wire::StepMessage> waiting_;
};

}  // namespace wardom::history
