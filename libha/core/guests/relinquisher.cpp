#include "libha/core/guests/relinquisher.hpp"

#include <vector>

#include "libha/core/guests/evacuation_rules.hpp"

namespace wardom::core {

void Relinquisher::on_machine_stops(bool stops_guests) {
  machine_stops_ = true;
  stops_guests_ = stops_guests_ || stops_guests;
  starter_.on_machine_stops();
}

// A guest that is off was stopped by this host's shutdown, or had failed. This also runs while the
// domain is disarmed or nobody decides: what is given up then starts later.
void Relinquisher::tick(Turn& turn) {
  if (!machine_stops_ || !guests_.connected()) return;
  std::vector<GuestId> stopping;
  for (const auto& own : table_.entries()) {
    const auto* seen = guests_.find(own.guest);
    const bool off = seen != nullptr && seen->running == Running::no;
    const bool due = stops_guests_ || (off && own.manager == Manager::wardom);
    if (due && own.wanted == Wanted::running && idle_.is_idle(own)) stopping.push_back(own.guest);
  }
  for (const auto& guest : stopping) stop_for_shutdown(guest, turn);
  if (stops_guests_) yield_stopped_guests();
}

// Nothing may ever prove a host dead that has left, so no other could start them. This host takes
// them back when it returns. It keeps one whose memory is saved here, or that was migrated by hand.
void Relinquisher::yield_stopped_guests() {
  std::vector<GuestId> stopped;
  for (const auto& own : table_.entries()) {
    if (own.wanted != Wanted::stopped || own.manager != Manager::wardom || !idle_.is_idle(own))
      continue;
    const auto* seen = guests_.find(own.guest);
    if (seen == nullptr || (seen->running == Running::no && seen->stopped != Stopped::saved &&
                            seen->stopped != Stopped::migrated))
      stopped.push_back(own.guest);
  }
  for (const auto& guest : stopped)
    stopper_.begin(guest, {"was off when its host shut down", RecoveryId{}, Duration::zero()});
}

// A guest that Pacemaker has not stopped before its own end is left for Pacemaker to start again.
void Relinquisher::stop_for_shutdown(GuestId guest, Turn& turn) {
  if (shutdown_.is_zero()) shutdown_ = RecoveryId{turn.random.bits()};
  const auto* seen = guests_.find(guest);
  // SourceResumer may yet resume one that a failed migration has left paused.
  const bool can_shut_down =
      seen != nullptr && (seen->running == Running::yes || seen->paused_by_libvirt);
  auto& own = stopper_.begin(guest, {"its host shuts down", shutdown_,
                                     can_shut_down ? timing_.shutdown_patience : Duration::zero()});
  const bool by_wardom = own.manager == Manager::wardom;
  if (by_wardom) {
    record_home(board_, table_, own);
    own.anew = Anew::elsewhere;
  } else {
    own.wanted = Wanted::stopped;
  }
  turn.note({Severity::notice, "target", table_.self(), guest, shutdown_, Step::parting,
             own.name + ": this host shuts down, and it is to start " +
                 (by_wardom ? "elsewhere" : "by Pacemaker's word")});
}

void Relinquisher::relinquish_all(Turn& turn) {
  starter_.forget_all();  // also what an earlier daemon left unfinished
  std::vector<GuestId> owned;
  for (const auto& own : table_.entries())
    if (table_.owns(own)) owned.push_back(own.guest);
  if (owned.empty()) return;
  // If nobody has declared this host dead, the recovery gets its id from here.
  const RecoveryId recovery{turn.random.bits()};
  for (const auto& guest : owned) {
    auto& own = *table_.change(guest);
    if (own.phase != GuestPhase::holding) {
      starter_.refuse_without_kill(own, "this host's lease has ended", turn);
      continue;
    }
    mark_yielded(own, "killed when this host's lease ended, then yielded", turn.now.wall);
    own.recovery = recovery;
    turn.note({Severity::warning, "target", table_.self(), guest, recovery, Step::none,
               own.name + ": " + own.reason});
  }
}

}  // namespace wardom::core
