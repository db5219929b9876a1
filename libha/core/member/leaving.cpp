// This host's part that goes: its wardomd alone, to be back at once, or the whole machine.
//
// Guests that a machine ends on its way down are to run, so they are given up, each as soon as it
// is off, and start elsewhere. With none left the host leaves: nobody takes it for dead, and nobody
// switches off what is about to boot.
#include <algorithm>

#include "libha/core/guests/target.hpp"
#include "libha/core/member/member.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr std::uint64_t kBeatsToTell = 3;  // any may be lost
// A live migration under way is given up then, and the guest shut down.
constexpr Duration kMovesEnd = std::chrono::seconds{30};
// What a kill, and the write that says so, may take beyond a guest's own time.
constexpr Duration kGivingUp = std::chrono::seconds{15};

}  // namespace

void Member::take(const MachineStops&, Turn& turn) {
  if (std::exchange(machine_stops_, true)) return;
  domain_lock_.leave();
  restarting_ = true;  // it takes no guest, and its place in the line is another's
  target_->on_machine_stops(false);
  turn.note({Severity::notice, "target", settings_.self, {}, {}, {},
             "this host shuts down: its guests start elsewhere as soon as they are off"});
}

void Member::take(const Leaving& leaving, Turn& turn) {
  domain_lock_.leave();
  if (leaving.machine_stops) take(MachineStops{}, turn);
  if (machine_stops_) {
    target_->on_machine_stops(true);
    target_->hurry_moves(turn.now.at + kMovesEnd);
    hands_over_until_ = turn.now.at + kMovesEnd + settings_.timing.shutdown_patience +
                        counted_by_clock(me_.late_writes) + kGivingUp;
  }
  restarting_ = true;
  leave_asked_ = true;
  told_from_ = beats_made_;
}

// Who has a guest to look after is missed when its daemon stops: it does not say that it leaves.
void Member::leave_without_guests(Turn& turn) {
  if (!leave_asked_ || leaving_ || !ready() || target_->busy()) return;
  const auto& guests = target_->table().guests;
  leaving_ = std::none_of(guests.begin(), guests.end(), [&](const GuestEntry& entry) {
    return is_active(entry.phase) && entry.holder == me_.incarnation &&
           (entry.wanted == Wanted::running || entry.parting);
  });
  if (!leaving_) return;
  restarting_ = false;
  told_from_ = beats_made_;
  turn.note({Severity::notice, "beats", settings_.self, {}, {}, {},
             "says that it leaves: wardomd stops here, and no protected guest runs"});
  if (machine_stops_) quorum_.leave();
}

bool Member::left() const {
  const bool told = leave_asked_ && beats_made_ - told_from_ >= kBeatsToTell;
  return told && domain_lock_.left() && !quorum_.leaves() && !hands_over();
}

bool Member::another_stops() const {
  return std::any_of(settings_.members.begin(), settings_.members.end(), [&](HostId host) {
    const auto* other = host == settings_.self ? nullptr : evidence_.find(host);
    return other != nullptr && last_tick_ && other->heard(*last_tick_, settings_.timing) &&
           (other->beats.newest->restarting || other->beats.newest->leaving);
  });
}

// What cannot be written is not waited for. That reads are late for a moment says nothing.
bool Member::hands_over() const {
  return machine_stops_ && !leaving_ && last_tick_ && *last_tick_ < act_until() &&
         *last_tick_ < hands_over_until_ && target_->hands_over();
}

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
