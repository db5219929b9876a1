#include "agents/wardomd/lifecycle.hpp"

#include <unistd.h>

#include <utility>

#include "libha/adapters/host/probes/system_stop.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/notify.hpp"

namespace wardom::daemon {
namespace {

// An orderly stop waits so long for the domain lock to be released on the volume.
constexpr std::chrono::seconds kLeaveTimeout{1};
// To systemd; well within the unit's TimeoutStopSec.
constexpr std::chrono::seconds kLastQuestionTimeout{4};
constexpr int kFarewellBeats = 3;
constexpr const char* kMoreTime = "EXTEND_TIMEOUT_USEC=10000000";  // as the unit's TimeoutStopSec
// Readiness waits so long for the state volume, so that a first `status` shows the domain. Without
// the volume wardomd is ready all the same: it has to run to say what is wrong.
constexpr std::chrono::seconds kReadyTimeout{2};
// It exists while nobody may log in: from early in a shutdown, and before the end of a boot.
constexpr const char* kNoLogin = "/run/nologin";

}  // namespace

void Lifecycle::begin() {
  signals_.async_wait([this](boost::system::error_code cancelled, int) {
    if (!cancelled) leave();
  });
  if (proc::has_supervisor()) ready_by_ = read_clocks().at + kReadyTimeout;
}

bool Lifecycle::after_turn() {
  if (ready_by_ && (context_.member().ready() || read_clocks().at >= *ready_by_)) {
    ready_by_.reset();
    notify("READY=1");
  }
  if (!leaves_ || !context_.member().left()) return false;
  context_.io.stop();
  return true;
}

// Before it ends a guest, and so before others give one to this host. All may be shut down at once.
void Lifecycle::every_second() {
  if (::access(kNoLogin, F_OK) != 0 && !context_.member().another_stops()) return;
  boost::asio::post(asks_systemd_, [this] {
    if (proc::system_stops(kSystemdPatience) == true)
      context_.inbox.put(core::Input{core::MachineStops{}});
  });
}

void Lifecycle::notify(const char* state) {
  if (const auto told = proc::notify(state); !told)
    context_.journal.write(core::Severity::warning, told.error().message);
}

// Stops once the core has left, or after a while; but waits for guests that the machine's shutdown
// ends, and asks systemd for the time.
void Lifecycle::leave() {
  // systemd is busy in a shutdown, and beats go on meanwhile. Taking a shutdown for a restart would
  // leave this host's vote standing, which can cost the others their quorum.
  boost::asio::post(asks_systemd_, [this] {
    const bool machine_stops =
        proc::system_stops(kLastQuestionTimeout).value_or(::access(kNoLogin, F_OK) == 0);
    boost::asio::post(context_.io, [this, machine_stops] {
      context_.inbox.put(core::Input{core::Leaving{machine_stops}});
      leaves_ = true;
      await_end();
    });
  });
}

void Lifecycle::await_end() {
  leave_timer_.expires_after(kLeaveTimeout + kFarewellBeats * context_.config.timing.beat_interval);
  leave_timer_.async_wait([this](boost::system::error_code) {
    // Once that has ended there is the last record, which takes as long again.
    const bool handed_over = std::exchange(hands_over_, context_.member().hands_over());
    if (!hands_over_ && !handed_over) return context_.io.stop();
    if (proc::has_supervisor()) notify(kMoreTime);
    await_end();
  });
}

}  // namespace wardom::daemon
