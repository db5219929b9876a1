// Reads one source again and again, in a thread of its own. A reading that hangs is reported as a
// failed one, and no other is begun until it returns.
#pragma once

#include <functional>
#include <memory>

#include "agents/health/mailbox.hpp"
#include "agents/health/worker.hpp"
#include "libha/features/health/protocol/messages.hpp"
#include "libha/port/health_source.hpp"

namespace wardom::collector {

struct TimedSource {
  std::shared_ptr<port::HealthSource> source;
  Duration interval{};
  Duration timeout{};
  bool holds_session{false};  // while it is read, so the process waits for it before it ends
};

// The first of `due`, `due` + `interval` and so on that is after `now`.
Clock::time_point next_after(Clock::time_point due, Duration interval, Clock::time_point now);

class SourceLane {
 public:
  using Take = std::function<void(core::Sample)>;

  // The first reading is due at `first`. `take` is called in the main thread.
  SourceLane(TimedSource timed, Clock::time_point first, std::shared_ptr<Mailbox> main, Take take);

  // Begins a reading that is due, or reports one that hangs. Returns when to call it next.
  Clock::time_point tick(Clock::time_point now);
  // A reading that began at `time` or later is under way.
  [[nodiscard]] bool reads_since(Clock::time_point time) const;
  [[nodiscard]] bool holds_session() const { return timed_.holds_session && worker_.busy(); }
  [[nodiscard]] const health::SourceState& state() const { return state_; }

 private:
  void deliver(core::Sample sample);
  [[nodiscard]] core::Sample hung_sample() const;

  TimedSource timed_;
  Take take_;
  health::SourceState state_;
  Clock::time_point due_;
  bool hung_{false};
  Worker worker_;
};

}  // namespace wardom::collector
