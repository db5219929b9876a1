// The target's part that takes what is asked of this host about one guest: protect it, protect it
// no more. Each request is answered once its outcome stands on the volume, or its time is over.
#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr std::size_t kTakenBackAtOnce = 16;
constexpr Duration kTakeBackPause = std::chrono::seconds{15};

}  // namespace

void Target::on_protect(const Protect& protect, const LockView& lock, Turn& turn) {
  const auto refuse = [&](int exit_code, std::string why) {
    turn.orders.replies.push_back({protect.request, false, exit_code, std::move(why)});
  };
  if (!loaded_) return refuse(1, "the state volume is not read yet; see `wardomctl status`");
  if (condemned_) return refuse(3, "this host's incarnation was declared dead; reboot it");
  if (me_.stays_up && protect.entry.wanted == Wanted::running &&
      !runs_for_certain(protect.entry.guest))
    return refuse(1, protect.entry.name + " is being started, or its process is not known; where "
                         "watchdog.stay_up is on it is protected when it runs: try again");
  if (lock.decider == kNoHost)
    return refuse(1, "no host owns the domain lock now, so nobody decides; see `wardomctl status`");
  const GuestId guest = protect.entry.guest;
  const auto* own = entry(guest);
  if (!board_.in_directory(evidence_.self()))
    return refuse(1, "this host is a member, and may be given no guest before all hosts have the "
                     "same wardom.toml; `wardomctl status` on " + host_text(lock.decider) +
                         " says what that waits for");
  if (own != nullptr && mine(*own) && is_active(own->phase)) {
    auto* changed = change_entry(guest);
    take_wishes(*changed, protect.entry);
    changed->waived = protect.entry.waived;
    changed->needs = protect.entry.needs;
    // Pacemaker's wishes end with its part.
    if (std::exchange(changed->manager, Manager::wardom) == Manager::pacemaker)
      changed->wanted = protect.entry.wanted;
    unprotects_.emplace_back(protect.request, cell_.revision());  // answered when it stands
    return;
  }
  const auto& guests = board_.guests();
  const auto found = guests.find(guest);
  if (found != guests.end()) {
    for (const auto& claim : found->second.claims)
      if (is_active(claim.entry->phase) &&
          board_.verdict_on(claim.host, claim.entry->holder) == nullptr &&
          !(claim.host == evidence_.self() && mine(*claim.entry)))
        return refuse(3, protect.entry.name + " is protected and belongs to " +
                             host_text(claim.host) + " (incarnation " +
                             to_text(claim.entry->holder) + ")");
  }
  if (cell_.wanted().guests.size() >= kMaxGuestsPerHost)
    return refuse(1, "this host's table is full: " + std::to_string(kMaxGuestsPerHost) +
                         " guests");
  if (const auto earlier = protects_.find(guest);
      earlier != protects_.end() && earlier->second.ticket != Ticket{})
    return refuse(1, protect.entry.name + " is being protected already; wait for the answer");
  auto& request = protects_[guest];
  request = {protect.request, protect.entry, turn.now.at + kRequestPatience, {}};
  ask(guest, request, turn);
}

// What this host has asked for by itself has no ticket, and no answer.
void Target::answer(const Request& request, bool done, int exit_code, std::string text,
                    Turn& turn) {
  if (request.ticket == Ticket{}) return;
  turn.orders.replies.push_back({request.ticket, done, exit_code, std::move(text)});
}

// A guest that was off when an earlier boot of this host ended, or when its lease did, and that has
// gone nowhere else since, is asked for anew: nobody could start it else. Not where another domain
// guards this one: somebody may have protected it there while all hosts here were away.
void Target::take_back(Turn& turn) {
  const Looked now{board_.revision(), cell_.revision(), libvirt_changes_, Instant::never()};
  const bool same = now.board == lost_looked_.board && now.table == lost_looked_.table &&
                    now.libvirt == lost_looked_.libvirt;
  takes_back_ = takes_back_ && !machine_stops_;
  if (turn.now.at < next_take_back_ || (same && !takes_back_) || !hypervisor_ok_ || machine_stops_)
    return;
  const auto* leading = board_.leading_decision();
  if (leading == nullptr || leading->guardian != DomainId{}) {
    takes_back_ = false;
    return;
  }
  lost_looked_ = now;
  const auto& guests = board_.guests();
  const auto lost = [&](const GuestEntry& own) {
    if (own.wanted != Wanted::stopped || own.manager != Manager::wardom || own.xml.empty() ||
        had_by(own) == Generation{} || (mine(own) && is_active(own.phase)) ||
        works_.contains(own.guest) || protects_.contains(own.guest))
      return false;
    const auto found = guests.find(own.guest);
    const auto* newest = found == guests.end() ? nullptr : found->second.newest();
    const auto* here = seen(own.guest);
    return newest != nullptr && newest->host == evidence_.self() &&
           newest->entry->generation == own.generation && here != nullptr && here->defined &&
           here->running == Running::no;
  };
  std::size_t asked = 0;
  for (const auto& own : cell_.wanted().guests) {
    if (asked == kTakenBackAtOnce) break;
    if (!lost(own)) continue;
    ++asked;
    auto& request = protects_[own.guest];
    request = {Ticket{}, own, turn.now.at + kRequestPatience, {}};
    take_wishes(request.entry, board_.wishes_of(own));
    request.entry.reason.clear();
    ask(own.guest, request, turn);
  }
  takes_back_ = asked > 0;
  if (takes_back_) next_take_back_ = turn.now.at + kTakeBackPause;
}

void Target::ask(GuestId guest, Request& request, Turn& turn) {
  request.ask_again = turn.now.at + kAskAgain;
  turn.orders.asks.push_back({evidence_.self(), me_.incarnation, me_.epoch, guest,
                              request.entry.priority, request.start, kNoHost});
}

// What this boot does not hold may be another host's by now, and no beat need have told of that.
void Target::on_unprotect(const Unprotect& unprotect, Turn& turn) {
  const auto* own = loaded_ ? entry(unprotect.guest) : nullptr;
  if (own == nullptr || holds(*own) || condemned_) return end_protection(unprotect, turn);
  unread_.push_back({unprotect, turn.now.at});
  board_.want_all();
}

void Target::follow_unprotects(Turn& turn) {
  std::erase_if(unread_, [&](const Unread& one) {
    if (!board_.read_since(one.since)) return false;
    const bool known = board_.unknown_cell().empty();
    if (known)
      end_protection(one.asked, turn);
    else
      board_.want_all();
    return known;
  });
}

// The entry stays as a tombstone, so that no older record of the guest comes back to life.
void Target::end_protection(const Unprotect& unprotect, Turn& turn) {
  const auto* own = loaded_ ? entry(unprotect.guest) : nullptr;
  if (condemned_) {
    turn.orders.replies.push_back({unprotect.request, false, 3,
                                   "this host's incarnation was declared dead; reboot it"});
    return;
  }
  // Stopped by Pacemaker, whose resource may be gone: only its record is left.
  const bool left = own != nullptr && !is_active(own->phase) && !never_held(*own) &&
                    !own->xml.empty() && own->manager == Manager::pacemaker;
  // What this host has of an earlier boot, or of a stop, may be history: then a tombstone of its
  // would end the protection of a guest that runs elsewhere.
  const auto& guests = board_.guests();
  const auto found = guests.find(unprotect.guest);
  const Claim* newest = found == guests.end() ? nullptr : found->second.newest();
  const bool held = newest != nullptr && newest->host != evidence_.self() &&
                    is_active(newest->entry->phase) &&
                    board_.verdict_on(newest->host, newest->entry->holder) == nullptr;
  const bool given = found != guests.end() &&
                     std::any_of(found->second.standing.begin(), found->second.standing.end(),
                                 [&](const auto& word) {
                                   return word.assignment->target != evidence_.self();
                                 });
  const bool elsewhere = own != nullptr && (left || !mine(*own)) && (held || given);
  const bool known = own != nullptr && (is_active(own->phase) || left) && !elsewhere;
  if (!known || (works_.contains(unprotect.guest) && !awaits_lock(unprotect.guest))) {
    turn.orders.replies.push_back({unprotect.request, false, 1,
                                   "not protected on this host; `wardomctl guest list` names its "
                                   "owner, run the command there"});
    return;
  }
  if (own->manager == Manager::pacemaker && !left) {
    turn.orders.replies.push_back({unprotect.request, false, 3,
                                   own->name + " is managed by Pacemaker: delete its resource; or "
                                               "`wardomctl guest protect` it first, and Wardom "
                                               "manages it"});
    return;
  }
  if (holds(*own) && own->hand_over) {
    turn.orders.replies.push_back({unprotect.request, false, 1,
                                   own->name + " is being handed over live to " +
                                       host_text(own->hand_over->other) +
                                       "; wait until it has arrived, or stays"});
    return;
  }
  if (const auto open = protects_.find(unprotect.guest);
      open != protects_.end() && !open->second.start) {
    answer(open->second, false, 1, "unprotected meanwhile", turn);
    protects_.erase(open);
  }
  works_.erase(unprotect.guest);
  auto* changed = change_entry(unprotect.guest);
  if (!left) order(Act::unmark, *changed, turn);
  if (found != guests.end())
    changed->generation = std::max(changed->generation, found->second.top);
  changed->generation = changed->generation.next();
  yield(*changed, "no longer protected", turn);
  changed->wanted = Wanted::stopped;
  changed->xml.clear();
  unprotects_.emplace_back(unprotect.request, cell_.revision());
}

// No claim of it is under way, and this host does not hold it.
bool Target::asks(GuestId guest, const Request& request) const {
  const auto* own = entry(guest);
  return !works_.contains(guest) && !(request.start && own != nullptr && holds(*own));
}

void Target::expire_requests(Turn& turn) {
  std::erase_if(unread_, [&](const Unread& one) {
    if (turn.now.at < one.since + kRequestPatience) return false;
    turn.orders.replies.push_back({one.asked.request, false, 1,
                                   "it may be another host's by now, and not all of the state "
                                   "volume can be read; `wardomctl volume check` says more"});
    return true;
  });
  std::erase_if(stops_, [&](const auto& one) {
    if (turn.now.at < one.second.deadline) return false;
    // A stop that fails has this host fenced. What is gone, and only waited for, is still this
    // host's on the volume: so it is the start elsewhere that waits.
    const bool gone = drains(one.first) && cell_.settled();
    turn.orders.replies.push_back({one.second.asked.request, gone, gone ? 0 : 1,
                                   gone ? "" : why_not_stopped(one.first)});
    return true;
  });
  for (auto at = protects_.begin(); at != protects_.end();) {
    if (turn.now.at < at->second.deadline) {
      if (asks(at->first, at->second) && turn.now.at >= at->second.ask_again)
        ask(at->first, at->second, turn);
      ++at;
      continue;
    }
    answer(at->second, false, 1,
           at->second.start
               ? why_not_started(at->first)
               : "the decider gave no assignment within " +
                     std::to_string(whole_ms(kRequestPatience) / 1000) +
                     " s; is corosync's ring complete? see `wardomctl status`",
           turn);
    at = protects_.erase(at);
  }
}

void Target::drop_requests(Turn& turn) {
  const auto refuse = [&](Ticket request) {
    if (request == Ticket{}) return;
    turn.orders.replies.push_back({request, false, 1,
                                   "this host's lease has ended; see `wardomctl status`"});
  };
  for (const auto& [guest, request] : protects_) refuse(request.ticket);
  for (const auto& [request, revision] : unprotects_) refuse(request);
  for (const auto& one : unread_) refuse(one.asked.request);
  for (const auto& [guest, stop] : stops_) refuse(stop.asked.request);
  for (const auto& [guest, move] : moves_)
    if (move.asked && move.asked->request != Ticket{}) refuse(move.asked->request);
  protects_.clear();
  unprotects_.clear();
  unread_.clear();
  stops_.clear();
  moves_.clear();
  staying_.clear();
  for (const auto& asked : operators_)
    turn.orders.operator_answers.push_back(
        {asked.from, asked.request, 1, "the lease of " + host_text(evidence_.self()) +
                                           " has ended; see `wardomctl status`"});
  operators_.clear();
}

}  // namespace wardom::core
