#include "libha/core/member/shutdown.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

// An announcement is sent so often, since any beat may be lost.
constexpr std::uint64_t kAnnouncingBeats = 3;
// A live migration that is still under way then is aborted, and the guest is shut down.
constexpr Duration kShutdownMigrationTimeout = std::chrono::seconds{30};
// What a kill, and the write that records it, may take beyond a guest's own time to shut down.
constexpr Duration kHandoverSlack = std::chrono::seconds{15};

}  // namespace

void Shutdown::on_host_stops(Turn& turn) {
  if (std::exchange(host_stops_, true)) return;
  domain_lock_.leave();
  restarting_ = true;  // so it is assigned no guest, and is no candidate for the lock
  target_.on_machine_stops(false);
  turn.note(host_note(Severity::notice, "target", settings_.self,
                      "this host shuts down: its guests start elsewhere as soon as they are off"));
}

void Shutdown::on_daemon_stops(const Leaving& leaving, std::uint64_t beats_sent, Turn& turn) {
  domain_lock_.leave();
  if (leaving.machine_stops) on_host_stops(turn);
  if (host_stops_) {
    const Instant migrations_end = turn.now.at + kShutdownMigrationTimeout;
    target_.on_machine_stops(true);
    target_.hurry_moves(migrations_end);
    handover_deadline_ = migrations_end + settings_.timing.shutdown_patience +
                         counted_by_clock(lease_.joined().late_writes) + kHandoverSlack;
  }
  restarting_ = true;
  daemon_stops_ = true;
  announced_from_ = beats_sent;
}

// A host with a guest to look after must be missed when its daemon stops, so it does not announce
// that it leaves.
void Shutdown::tick(std::uint64_t beats_sent, Turn& turn) {
  if (!daemon_stops_ || leaving_ || !lease_.ready() || !target_.loaded() || target_.busy()) return;
  if (std::ranges::any_of(target_.table().incoming, &IncomingCopy::is_open)) return;
  leaving_ = std::ranges::none_of(target_.table().guests, [&](const GuestEntry& entry) {
    return is_active(entry.phase) && entry.holder == lease_.incarnation() &&
           (entry.wanted == Wanted::running || entry.parting);
  });
  if (!leaving_) return;
  restarting_ = false;
  announced_from_ = beats_sent;
  turn.note(host_note(Severity::notice, "beats", settings_.self,
                      "says that it leaves: wardomd stops here, and no protected guest runs"));
  if (host_stops_) quorum_.leave();
}

// What cannot be written is not waited for. Reads that are late for a moment do not end the wait.
bool Shutdown::hands_over(Instant now) const {
  return host_stops_ && !leaving_ && now < lease_.act_until() && now < handover_deadline_ &&
         target_.hands_over();
}

bool Shutdown::announced(std::uint64_t beats_sent) const {
  return daemon_stops_ && beats_sent - announced_from_ >= kAnnouncingBeats && domain_lock_.left() &&
         !quorum_.leaves();
}

}  // namespace wardom::core
