// The target's part in a shutdown of its host (shutdown.hpp).
#include <algorithm>

#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {

bool Target::hands_over() const {
  return busy() || !partings_.empty() ||
         std::any_of(moves_.begin(), moves_.end(), [](const auto& one) {
           return !std::holds_alternative<Sent>(one.second.step);
         });
}

void Target::hurry_moves(Instant until) {
  for (auto& [guest, move] : moves_) move.deadline = std::min(move.deadline, until);
}

// One that is off was ended by this host's shutdown, or was to run and had failed. What Pacemaker
// has not stopped before its own end is left for it to start again. The way is that of an isolation
// response (isolation.cpp).
//
// Also where the domain is disarmed, or nobody decides: what is given up then starts later.
void Target::follow_shutdown(Turn& turn) {
  if (!machine_stops_ || !hypervisor_ok_) return;
  std::vector<GuestId> ending;
  for (const auto& own : cell_.wanted().guests) {
    const auto* now = seen(own.guest);
    const bool off = now != nullptr && now->running == Running::no;
    const bool ours = own.manager == Manager::wardom ? off || ends_guests_ : ends_guests_;
    if (ours && own.wanted == Wanted::running && rests(own)) ending.push_back(own.guest);
  }
  if (ending.empty()) return;
  if (shutdown_.is_zero()) shutdown_ = RecoveryId{turn.random.bits()};
  for (const auto& guest : ending) {
    auto* own = change_entry(guest);
    own->parting = true;
    const bool wardoms = own->manager == Manager::wardom;
    if (wardoms) note_home(*own);
    if (wardoms) own->anew = Anew::elsewhere;
    if (!wardoms) own->wanted = Wanted::stopped;
    Parting parting{"its host shuts down", shutdown_, Recording{cell_.revision()}, false};
    const auto* now = seen(guest);
    const bool hears = now != nullptr && now->running == Running::yes;  // its power button
    parting.stop = hears ? evidence_.timing().shutdown_patience : Duration::zero();
    partings_[guest] = std::move(parting);
    turn.note({Severity::notice, "target", evidence_.self(), guest, shutdown_, Step::parting,
               own->name + ": this host shuts down, and it is to start " +
                   (wardoms ? "elsewhere" : "by Pacemaker's word")});
  }
}

}  // namespace wardom::core
