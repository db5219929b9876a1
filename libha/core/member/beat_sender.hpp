// Decides when this host sends a beat, and when it gives the keeper new content for its slot: at
// every beat interval, and in between as soon as there is something that others must not wait for.
#pragma once

#include <cstdint>
#include <optional>

#include "libha/core/base/timing.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class BeatSender {
 public:
  explicit BeatSender(const Timing& timing) : timing_(timing) {}

  void on_load(const Load& load) { load_ = load; }

  struct Due {
    bool beat{false};
    bool slot{false};
  };
  // What has to go out now, given the beat as it would be and what the slot is to state of the
  // quorum device's vote. The caller sends both.
  Due take_due(const Beat& beat, std::optional<LockVersion> votes_under, Instant now);
  void send(const Beat& beat, Turn& turn);

  const Load& load() const { return load_; }
  std::uint64_t beats_sent() const { return beats_sent_; }
  Instant next_deadline() const { return next_beat_; }

 private:
  const Timing& timing_;
  Load load_;
  Instant next_beat_{};
  std::optional<Beat> last_beat_;
  std::uint64_t beats_sent_{0};
  std::optional<LockVersion> published_votes_;
};

}  // namespace wardom::core
