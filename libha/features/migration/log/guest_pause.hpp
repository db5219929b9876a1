// How long a migrating guest has stood still: from its stop at the source to its resumption at the
// target, although the two hosts' clocks may disagree (decision 0052).
#pragma once

#include <map>
#include <optional>
#include <span>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/inputs.hpp"
#include "libha/runtime/inbox.hpp"

namespace wardom::history {

// When libvirt has told this host of its guests' stops and resumptions.
class PauseWatch {
 public:
  void before_turn(std::span<const runtime::Arrival> arrivals, core::Now now);

  // Since when it has not run here. nullopt: it runs, or its stop was not seen.
  [[nodiscard]] std::optional<WallTime> paused_at(GuestId guest) const;
  // When its present QEMU first went on after a pause, as one that has arrived does.
  [[nodiscard]] std::optional<core::Now> resumed_at(GuestId guest) const;

 private:
  struct Seen {
    port::RunState state{port::RunState::unknown};
    Instant at{};
    std::optional<WallTime> paused_at{};
    std::optional<core::Now> resumed_at{};
  };

  void take(GuestId guest, port::RunState state, core::Now now);

  std::map<GuestId, Seen> guests_;
};

// The target's answer to the source's question when the guest has resumed.
struct Resumption {
  WallTime at;          // by the target's wall clock
  Duration ago;         // when the target answered
  Duration in_transit;  // of question and answer together
  WallTime answered;    // when the answer arrived, by the source's wall clock
};

struct GuestPause {
  Duration length;
  Duration error;  // at most, either way
};

// `paused_at`: by the source's wall clock. nullopt: these times contradict each other.
std::optional<GuestPause> pause_between(WallTime paused_at, const Resumption& resumption);

}  // namespace wardom::history
