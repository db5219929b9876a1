// Whether a member writes its heartbeats to another copy of the state volume than this host reads.
// Its beats name the newest one that was acknowledged, so a read that is issued later must show it.
// One miss can be a rollback of the volume. A second one, of a heartbeat that was announced after
// the first, cannot.
#pragma once

#include <optional>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::core {

class AnnouncedHeartbeats {
 public:
  // A beat names a heartbeat that the slot has not shown yet.
  void on_announced(Sequence sequence, Instant now) {
    if (sequence <= highest_) return;
    highest_ = sequence;
    if (!awaited_since_) awaited_since_ = now;
  }
  // A read shows the slot empty, or no newer than before.
  void on_slot_stands(Instant issued) {
    if (!awaited_since_ || issued <= *awaited_since_) return;
    awaited_since_.reset();
    go_elsewhere_ = missed_;
    missed_ = true;
  }
  void on_slot_grew() { *this = {}; }
  void recall_going_elsewhere() { missed_ = go_elsewhere_ = true; }

  // True until the slot grows, also if the member is no longer heard.
  [[nodiscard]] bool go_elsewhere() const { return go_elsewhere_; }

 private:
  Sequence highest_;
  std::optional<Instant> awaited_since_;
  bool missed_{false};
  bool go_elsewhere_{false};
};

}  // namespace wardom::core
