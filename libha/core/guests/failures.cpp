// The target's part that answers failures of this host's own guests.
//
// One that starts anew takes the way of an isolation response (isolation.cpp): the own table says
// first that it is parting, then a kill settles that nothing of it is left, and by its yield the
// decider gives it a host, this one or another. So a new start is a start like any other.
#include "libha/core/model/failures.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// Before the second new start in a row; then twice that, and so on.
constexpr Duration kRestartPause = std::chrono::seconds{10};
constexpr Duration kRestartPauseAtMost = std::chrono::minutes{5};
// A disk that has failed is given so long before the guest tries it again; and that often.
constexpr Duration kResumePause = std::chrono::seconds{5};
constexpr Duration kCrashSettles = std::chrono::seconds{2};

Duration pause_before(unsigned failures) {
  Duration pause = failures == 0 ? Duration::zero() : kRestartPause;
  for (; failures > 1 && pause < kRestartPauseAtMost; --failures) pause *= 2;
  return std::min(pause, kRestartPauseAtMost);
}

const char* words(Failure failure) {
  switch (failure) {
    case Failure::crash: return "has crashed";
    case Failure::io_error: return "is paused by an I/O error of a disk";
    case Failure::shutdown: return "has shut down by itself";
  }
  return "?";
}

}  // namespace

// It is this host's, and nothing is under way with it.
bool Target::rests(const GuestEntry& own) const {
  return holds(own) && !own.parting && !own.hand_over && !works_.contains(own.guest) &&
         !protects_.contains(own.guest) && !moves_.contains(own.guest);
}

// And it is for this host to keep it running.
bool Target::answers_for(const GuestEntry& own) const {
  return own.manager == Manager::wardom && own.wanted == Wanted::running && rests(own);
}

// nullopt: it works, or nothing says that it has failed.
std::optional<Failure> Target::failure_of(const GuestEntry& own) const {
  const auto* now = seen(own.guest);
  if (now == nullptr) return std::nullopt;
  if (now->running == Running::io_error) return Failure::io_error;
  if (now->running == Running::crashed) return Failure::crash;
  if (now->running != Running::no) return std::nullopt;
  if (now->stopped == Stopped::failed) return Failure::crash;
  if (now->stopped == Stopped::by_guest) return Failure::shutdown;
  return std::nullopt;
}

// What answer_failures() goes by has changed since it looked last, or something is due.
bool Target::failures_due(Instant now) {
  const Looked current{board_.revision(), cell_.revision(), libvirt_changes_, Instant::never()};
  const bool same = failures_looked_.board == current.board &&
                    failures_looked_.table == current.table &&
                    failures_looked_.libvirt == current.libvirt;
  failures_looked_ = current;
  return !same || now >= failure_deadline();
}

// Or nobody says otherwise: the lock changes hands.
bool Target::disarmed() const {
  const auto* leading = board_.leading_decision();
  return leading == nullptr || leading->disarmed;
}

void Target::answer_failures(Turn& turn) {
  if (!hypervisor_ok_ || !failures_due(turn.now.at)) return;
  if (disarmed()) return failing_.clear();
  std::vector<GuestId> concerned;
  for (const auto& own : cell_.wanted().guests)
    if (answers_for(own) && (own.failures > 0 || failing_.contains(own.guest) || failure_of(own)))
      concerned.push_back(own.guest);
  std::erase_if(failing_, [&](const auto& one) {
    return std::find(concerned.begin(), concerned.end(), one.first) == concerned.end();
  });
  for (const auto& guest : concerned) answer_failure(guest, turn);
}

// When its response begins.
Instant Target::begins(const GuestEntry& own, std::optional<Failure> failure, Instant now) const {
  const auto* here = seen(own.guest);
  auto wait = own.failures < settings_.failures.restarts ? pause_before(own.failures)
                                                         : Duration::zero();
  if (failure == Failure::io_error) wait = kResumePause;
  // libvirt may have a response of its own, and says a moment later what has come of it.
  if (here != nullptr && here->running == Running::crashed) wait = std::max(wait, kCrashSettles);
  auto next = now + wait;
  // What the ladder has killed, or what has ended while the storage did not answer, may have writes
  // under way.
  const auto late = counted_by_clock(me_.late_writes);
  if (const auto killed = killed_.find(own.guest); killed != killed_.end())
    next = std::max(next, killed->second + late);
  if (storage_failed_) next = std::max(next, *storage_failed_ + late);
  return next;
}

void Target::answer_failure(GuestId guest, Turn& turn) {
  const GuestEntry& own = *entry(guest);
  const auto failure = failure_of(own);
  const auto [found, fresh] = failing_.try_emplace(guest);
  auto& failing = found->second;
  if (fresh || failing.now != failure) {
    failing = {failure, turn.now.at, begins(own, failure, turn.now.at), std::nullopt, false};
    if (failure && failing.next > turn.now.at)
      turn.note({Severity::warning, "target", evidence_.self(), guest, {}, {},
                 own.name + " " + words(*failure) + "; something is done about it in " +
                     std::to_string(whole_ms(failing.next - turn.now.at) / 1000) + " s",
                 {}, Event::guest_failed});
  }
  if (!failure) {
    if (turn.now.at - failing.since < settings_.failures.steady) return;
    failing_.erase(found);
    if (own.failures > 0) change_entry(guest)->failures = 0;
    return;
  }
  if (failing.left || failing.resuming || turn.now.at < failing.next) return;
  auto response = response_to(*failure, own, settings_.failures);
  // No other host can: it goes on here as soon as its disk does.
  if (*failure == Failure::io_error && response == FailureResponse::elsewhere &&
      !goes_elsewhere(own, turn.now.at))
    response = FailureResponse::resume;
  if (response == FailureResponse::resume) {
    // One at a time: where storage hangs, so does that call.
    const bool others = std::any_of(failing_.begin(), failing_.end(), [](const auto& one) {
      return one.second.resuming.has_value();
    });
    if (others) {
      failing.next = turn.now.at + kResumePause;
      return;
    }
    order(Act::resume, own, turn);
    failing.resuming = turn.orders.acts.back().ticket;
  } else if (response == FailureResponse::leave || own.failures >= settings_.failures.restarts) {
    failing.left = true;
    turn.note({Severity::error, "target", evidence_.self(), guest, {}, {},
               own.name + " " + words(*failure) + " and is left so: " + why_left(own, response),
               {}, failing.waited() ? Event::guest_unplaced : Event::guest_failed});
  } else {
    begin_anew(guest, *failure, response, turn);
  }
}

// Another host sees what it needs, and has room.
bool Target::goes_elsewhere(const GuestEntry& own, Instant now) const {
  return decider_.way_out(own, evidence_.self(), kNoHost, now).target != kNoHost;
}

std::string Target::why_left(const GuestEntry& own, FailureResponse response) const {
  if (response == FailureResponse::leave) return "so its response to that says";
  return "it has started anew " + std::to_string(own.failures) + " times, and has not run for " +
         wardom::to_text(settings_.failures.steady) + " since";
}

void Target::begin_anew(GuestId guest, Failure failure, FailureResponse response, Turn& turn) {
  auto* own = change_entry(guest);
  own->parting = true;
  own->anew = response == FailureResponse::elsewhere ? Anew::elsewhere : Anew::anywhere;
  ++own->failures;
  const RecoveryId recovery{turn.random.bits()};
  Parting parting{words(failure), recovery, Recording{cell_.revision()}, false};
  parting.failed = true;
  parting.writes_late = failure == Failure::io_error;
  partings_[guest] = std::move(parting);
  const bool told = failing_.at(guest).waited();
  failing_.erase(guest);
  turn.note({Severity::warning, "target", evidence_.self(), guest, recovery, Step::failed,
             own->name + " " + words(failure) + ": it starts anew" +
                 (own->anew == Anew::elsewhere ? ", on another host if one is fit" : ""),
             {}, told ? Event::none : Event::guest_failed});
}

// The last moment at which nothing has been done to it: somebody may have seen to it meanwhile.
void Target::end_failed(GuestId guest, Parting& parting, Turn& turn) {
  const auto* now = seen(guest);
  if (!hypervisor_ok_ || (now != nullptr && now->running == Running::unknown)) return;
  if (goes_on(now)) return stay(guest, parting, "it runs again", turn);
  // After an earlier daemon's kill nothing would tell of the failure any more.
  const bool killed = parting.resumed && !failure_of(*entry(guest));
  if (disarmed() && !killed)
    return stay(guest, parting, "the domain is disarmed, or nobody decides", turn);
  parting.step = Killing{"ended", std::nullopt, turn.now.at};
}

// true: the answer was to a resumption of this part's.
bool Target::on_resumed(const ActDone& done, Turn& turn) {
  const auto found = failing_.find(done.guest);
  if (found == failing_.end() || found->second.resuming != done.ticket) return false;
  auto& failing = found->second;
  failing.resuming.reset();
  failing.next = turn.now.at + kResumePause;
  if (!done.ok)
    turn.note({Severity::warning, "libvirt", evidence_.self(), done.guest, {}, {},
               "libvirt: " + done.error});
  return true;
}

Instant Target::failure_deadline() const {
  auto next = Instant::never();
  if (!hypervisor_ok_) return next;
  for (const auto& [guest, failing] : failing_) {
    if (!failing.now)
      next = std::min(next, failing.since + settings_.failures.steady);
    else if (!failing.left && !failing.resuming)
      next = std::min(next, failing.next);
  }
  return next;
}

// What is off or paused, and stays so until somebody looks after it.
void Target::add_failures(std::vector<Problem>& list) const {
  for (const auto& own : cell_.wanted().guests) {
    const auto* now = seen(own.guest);
    if (!hypervisor_ok_ || !answers_for(own) || now == nullptr) continue;
    const auto failure = failure_of(own);
    if (!failure && now->running != Running::no) continue;
    const auto found = failing_.find(own.guest);
    const bool left = found != failing_.end() && found->second.left;
    std::string what = failure ? words(*failure) : "is off, and libvirt does not say why";
    if (left) what += "; " + why_left(own, response_to(*failure, own, settings_.failures));
    list.push_back({std::move(what), own.name,
                    failure == Failure::io_error ? "look at its disks' storage on this host"
                    : me_.stays_up ? "`wardomctl guest unprotect`, start it, `guest protect`"
                                   : "start it: `virsh start " + own.name + "`"});
  }
  for (const auto& [guest, parting] : partings_) {
    const auto* own = entry(guest);
    if (own != nullptr && hypervisor_ok_ && std::holds_alternative<Killing>(parting.step))
      list.push_back({"is to end here, and libvirt has not ended it yet", own->name,
                      "look at its QEMU: it may hang in storage that does not answer"});
  }
  for (const auto& guest : kept_)
    if (const auto* now = seen(guest); now != nullptr && now->defined)
      list.push_back({"its stale definition on " + host_text(evidence_.self()) +
                          " could not be removed",
                      now->name,
                      "`wardomctl why " + now->name + "` there has libvirt's reason; remove it " +
                          "with `virsh undefine --keep-nvram --keep-tpm --snapshots-metadata " +
                          "--checkpoints-metadata " + now->name + "`"});
}

}  // namespace wardom::core
