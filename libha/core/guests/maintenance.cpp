// The target's part that leaves a host without guests for its maintenance, and brings them home.
//
// Both are moves like any other (moving.cpp), which the host that has a guest orders by itself. One
// that cannot go live stays, unless its operator has said that it may be shut down: then it goes
// the way of an isolation response, and starts elsewhere. What its host says in its own table is
// all that there is to know, so any daemon goes on with it.
#include <algorithm>
#include <iterator>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

constexpr std::size_t kMovesAtOnce = 2;
constexpr Duration kMovePatience = std::chrono::minutes{30};
// The decider gives a way within this time, or the guest's place is looked for anew.
constexpr Duration kWayPatience = std::chrono::seconds{10};
// What stays is tried again after this pause: a host may have room by then.
constexpr Duration kStayPause = std::chrono::seconds{30};
// libvirt has to refuse so often, with a pause, before a guest counts as one that cannot go live.
constexpr int kRefusals = 2;
constexpr Duration kRefusalPause = std::chrono::seconds{5};

}  // namespace

void Target::on_operator(const OperatorAsk& ask, Turn& turn) {
  const auto refuse = [&](std::string why) {
    turn.orders.operator_answers.push_back({ask.from, ask.request, 1, std::move(why)});
  };
  const auto self = host_text(evidence_.self());
  if (!loaded_) return refuse("the state volume is not read yet on " + self);
  if (condemned_) return refuse(self + "'s incarnation was declared dead; reboot it");
  if (ask.wish == Wish::set_guest) {
    const auto* own = entry(ask.guest);
    if (own == nullptr || !mine(*own) || !is_active(own->phase))
      return refuse(self + " has it no more; try again");
    if (!holds(*own)) return refuse("it is being started on " + self + "; try again");
    if (own->hand_over) return refuse("it is being handed over by " + self + "; try again");
    ask.change.make(*change_entry(ask.guest));
  } else if (!set_maintenance(ask, turn)) {
    return refuse(self + " is not in maintenance");
  }
  operators_.push_back({ask.from, ask.request, cell_.revision()});  // answered when it stands
}

// false: there is nothing to end.
bool Target::set_maintenance(const OperatorAsk& ask, Turn& turn) {
  const auto known = cell_.wanted().maintenance;
  const bool begins = ask.wish == Wish::maintain || ask.wish == Wish::maintain_by_restart;
  if (!begins && !known) return false;
  auto& word = cell_.change().maintenance;
  if (begins) {  // whoever has left before, and is not home yet, belongs to it too
    word = Maintenance{true, ask.wish == Wish::maintain_by_restart,
                       known ? known->since : turn.now.wall, ask.by};
  } else if (ask.wish == Wish::bring_home) {
    word->on = false;
  } else {
    word.reset();
  }
  for (const auto& [guest, stays] : staying_) say_why(guest, "");
  staying_.clear();
  const char* text = begins                         ? "is in maintenance, and its guests leave it"
                     : ask.wish == Wish::bring_home ? "is in service again; its guests come home"
                                                    : "is in service again";
  turn.note({Severity::notice, "operator", evidence_.self(), {}, {}, {},
             std::string(text) + ", says " + ask.by});
  return true;
}

// That host's maintenance, if it is the one for which the guest has left it.
const Maintenance* Target::maintenance_of(const Home& home) const {
  if (home.host == kNoHost) return nullptr;
  const auto& word = home.host == evidence_.self() ? cell_.wanted().maintenance
                                                   : board_.table(home.host).record.maintenance;
  return word && word->since == home.since ? &*word : nullptr;
}

// Where a guest is to go for somebody's maintenance, and by what means; nullopt: it is to stay.
std::optional<Target::Leaves> Target::leaves(const GuestEntry& own) const {
  const auto& here = cell_.wanted().maintenance;
  if (here && here->on) return Leaves{kNoHost, here->restart};
  const auto* home = own.home.host == evidence_.self() ? nullptr : maintenance_of(own.home);
  if (home == nullptr || home->on) return std::nullopt;
  return Leaves{own.home.host, false};  // nobody has allowed a second restart
}

void Target::follow_maintenance(Turn& turn) {
  if (!hypervisor_ok_ || !cell_.settled()) return;
  std::vector<GuestId> leaving;
  for (const auto& own : cell_.wanted().guests) {
    const auto stays = staying_.find(own.guest);
    const bool paused = stays != staying_.end() && turn.now.at < stays->second.next;
    if (!paused && answers_for(own) && leaves(own)) leaving.push_back(own.guest);
  }
  const auto wanted = [&](GuestId guest) {
    const auto* own = entry(guest);
    return own != nullptr && (moves_.contains(guest) || own->parting || leaves(*own));
  };
  for (auto at = staying_.begin(); at != staying_.end();) {
    const GuestId guest = at->first;
    const bool over = !wanted(guest);
    if (over) say_why(guest, "");
    at = over ? staying_.erase(at) : std::next(at);
  }
  forget_maintenance();
  for (const auto& guest : leaving) {
    if (own_moves() >= kMovesAtOnce) return;
    send_away(guest, turn);
  }
}

// Guests that go by this host's own wish.
std::size_t Target::own_moves() const {
  const auto live = std::count_if(moves_.begin(), moves_.end(),
                                  [](const auto& one) { return is_own(one.second); });
  const auto shut = std::count_if(partings_.begin(), partings_.end(),
                                  [](const auto& one) { return one.second.leaves; });
  return static_cast<std::size_t>(live + shut);
}

void Target::send_away(GuestId guest, Turn& turn) {
  const auto& own = *entry(guest);
  const auto way = *leaves(own);
  const auto place = decider_.way_out(own, evidence_.self(), way.to, turn.now.at);
  auto& stays = staying_[guest];
  stays.next = turn.now.at + kStayPause;
  if (place.target == kNoHost) {
    stays.why = "no host can take it: " + place.why;
    return say_why(guest, stays.why);
  }
  const auto* now = seen(guest);
  const bool live = settings_.migrates && (stays.refusals < kRefusals || !way.restart) &&
                    now != nullptr && now->running == Running::yes;
  if (live) {
    if (stays.why.empty()) say_why(guest, "");  // as an earlier daemon had it
    Move move;
    move.asked = MigrateGuest{Ticket{}, guest, place.target, kMovePatience};
    move.deadline = turn.now.at + kWayPatience;
    move.step = Asking{turn.now.at};
    moves_[guest] = std::move(move);
    return;
  }
  if (!settings_.migrates) stays.why = "wardom.toml has no [migration], so it cannot go live";
  if (stays.why.empty()) stays.why = "it does not run, so it cannot go live";
  // Disarmed, nobody would start it anew. What is off or has crashed is not to be started by this.
  const bool ends = goes_on(now) || (now != nullptr && now->running == Running::io_error);
  if (!ends || !way.restart || disarmed()) return say_why(guest, stays.why);
  if (one_restarts())
    stays.next = turn.now.at + kRefusalPause;
  else
    end_to_leave(guest, place.target, turn);
}

// One that was shut down to leave has no other host yet: what was found to be room for the next one
// may be taken by it.
bool Target::one_restarts() const {
  const auto& guests = cell_.wanted().guests;
  return std::any_of(partings_.begin(), partings_.end(),
                     [](const auto& one) { return one.second.leaves; }) ||
         std::any_of(guests.begin(), guests.end(), [&](const GuestEntry& own) {
           const auto found = board_.guests().find(own.guest);
           const auto* newest =
               found == board_.guests().end() ? nullptr : found->second.newest();
           return own.phase == GuestPhase::yielded && own.anew == Anew::elsewhere && mine(own) &&
                  own.wanted == Wanted::running && !own.xml.empty() && newest != nullptr &&
                  newest->host == evidence_.self();
         });
}

// In the own table, for whoever looks at it from another host.
void Target::say_why(GuestId guest, const std::string& why) {
  const auto* own = entry(guest);
  if (own != nullptr && holds(*own) && own->reason != why) change_entry(guest)->reason = why;
}

// libvirt cannot send it, or not now. A guest that a disk has stopped cannot be asked to shut down:
// it takes the way of one that has failed.
void Target::end_to_leave(GuestId guest, HostId to, Turn& turn) {
  const bool failed = !goes_on(seen(guest));
  auto* own = change_entry(guest);
  own->parting = true;
  if (failed) own->anew = Anew::elsewhere;
  note_home(*own);
  const RecoveryId recovery{turn.random.bits()};
  Parting parting{"leaves for maintenance", recovery, Recording{cell_.revision()}, false};
  if (!failed) parting.stop = evidence_.timing().shutdown_patience;
  parting.failed = parting.writes_late = failed;
  parting.leaves = true;
  partings_[guest] = std::move(parting);
  turn.note({Severity::notice, "target", evidence_.self(), guest, recovery, Step::parting,
             own->name + " is " + (failed ? "ended" : "shut down") +
                 ", to start elsewhere, such as on " + host_text(to) + ": " +
                 staying_[guest].why});
}

// It goes for this host's maintenance. Where it is a guest here for that of another host, which has
// not ended yet, that one goes on to be its home.
void Target::note_home(GuestEntry& own) const {
  const auto& here = cell_.wanted().maintenance;
  if (!here || !here->on) return;
  const auto* first = maintenance_of(own.home);
  if (own.home.host == evidence_.self() || first == nullptr || !first->on)
    own.home = {evidence_.self(), here->since};
}

// Its own move has ended: it stays for now.
void Target::stays_after(GuestId guest, const std::string& why, bool refused, Instant now) {
  const auto* own = entry(guest);
  if (own == nullptr || !holds(*own) || own->parting || !leaves(*own)) return;
  auto& stays = staying_[guest];
  stays.why = why;
  if (refused) ++stays.refusals;
  const bool restart = leaves(*own)->restart;
  stays.next = now + (restart ? kRefusalPause : kStayPause);
  if (!restart || !refused) say_why(guest, why);  // else it goes by the other way soon
}

// All that were to come home have come, as far as everybody's tables say.
void Target::forget_maintenance() {
  const auto& here = cell_.wanted().maintenance;
  if (!here || here->on || !board_.unknown_cell().empty()) return;
  const Home home{evidence_.self(), here->since};
  const auto& guests = board_.guests();
  const bool away = std::any_of(guests.begin(), guests.end(), [&](const auto& one) {
    const auto* newest = one.second.newest();
    if (newest == nullptr || newest->entry->wanted != Wanted::running ||
        newest->entry->home != home)
      return false;
    const auto* own = entry(one.first);
    const bool stays = own != nullptr && holds(*own) && !own->parting && !own->hand_over;
    return !stays;
  });
  if (!away) cell_.change().maintenance.reset();
}

Instant Target::maintenance_deadline() const {
  auto next = Instant::never();
  if (!loaded_ || !hypervisor_ok_ || !cell_.settled() || own_moves() >= kMovesAtOnce) return next;
  for (const auto& [guest, stays] : staying_) {
    const auto* own = entry(guest);
    if (own != nullptr && answers_for(*own) && leaves(*own)) next = std::min(next, stays.next);
  }
  return next;
}

void Target::add_maintenance(std::vector<Problem>& list) const {
  for (const auto& [guest, stays] : staying_) {
    const auto* own = entry(guest);
    if (own == nullptr || stays.why.empty() || !answers_for(*own)) continue;
    const auto way = leaves(*own);
    if (!way) continue;
    list.push_back({(way->to == kNoHost ? std::string("is to leave for maintenance")
                                        : "is to go home to " + host_text(way->to)) +
                        ", and stays: " + stays.why,
                    own->name,
                    way->to == kNoHost
                        ? "make room for it; or let it be shut down, to start elsewhere: "
                          "`wardomctl host maintenance on --restart`"
                        : "make room for it there; or `wardomctl host maintenance off`, without "
                          "--return, and it stays"});
  }
}

}  // namespace wardom::core
