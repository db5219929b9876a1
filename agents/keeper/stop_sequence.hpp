// How the keeper ends after SIGTERM or SIGINT, and what becomes of its lease then. It *leaves* if
// nothing depends on the lease, which takes one last heartbeat; else it *stops* once no I/O is
// under way. The keeper's loop alone.
#pragma once

#include <poll.h>
#include <signal.h>

#include <functional>
#include <optional>

#include "agents/keeper/daemon_service.hpp"
#include "libha/base/proc/descriptor.hpp"

namespace wardom::keeper {

// To be blocked before the first thread begins, and so before there is a Keeper: one that resumes a
// lease feeds its watchdog at once.
sigset_t stop_signals();

class StopSequence {
 public:
  struct Actions {
    // The slot is this keeper's alone, has an acknowledged heartbeat, and the volume is in use.
    std::function<bool()> slot_is_steady;
    std::function<void()> beat_now;
  };

  StopSequence(Lease& lease, DaemonService& daemon, const OwnCells& cells, Actions actions);

  [[nodiscard]] pollfd watched() const { return {signals_.get(), POLLIN, 0}; }
  void take_signal();
  void disarm();

  // By then the slot says `left`, or it stays as it is.
  [[nodiscard]] std::optional<Instant> leaves_by() const { return leaves_by_; }
  [[nodiscard]] std::optional<Instant> stops_by() const { return stops_by_; }
  [[nodiscard]] bool begun() const { return leaves_by_ || stops_by_; }

  void end(int exit_code) { exit_code_ = exit_code; }
  [[nodiscard]] std::optional<int> exit_code() const { return exit_code_; }

 private:
  void tell_stop() const;
  void stop_under_hold();
  [[nodiscard]] bool may_leave() const;
  [[nodiscard]] bool shuts_down() const;

  Lease& lease_;
  DaemonService& daemon_;
  const OwnCells& cells_;
  Actions actions_;
  proc::Descriptor signals_;
  std::optional<Instant> leaves_by_;
  std::optional<Instant> stops_by_;
  std::optional<int> exit_code_;
};

}  // namespace wardom::keeper
