#include "libha/core/guests/failure_handler.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"

namespace wardom::core {
namespace {

// Before the second restart in a row. It doubles with each further one.
constexpr Duration kRestartPause = std::chrono::seconds{10};
constexpr Duration kRestartPauseAtMost = std::chrono::minutes{5};
// Before a guest tries a failed disk again, and between such attempts.
constexpr Duration kResumePause = std::chrono::seconds{5};
// A response to a disk's error within this time after a resume is to the same error.
constexpr Duration kResumeFailsWithin = std::chrono::minutes{1};
// After a store's return QEMU still fails requests until its next attempt to connect.
constexpr Duration kReconnectsWithin = std::chrono::minutes{1};
// libvirt may have its own response to a crash, and reports the result a moment later.
constexpr Duration kCrashSettles = std::chrono::seconds{2};
// Should a silent guest still obey its power button, its file systems stay clean.
constexpr Duration kHungShutdown = std::chrono::seconds{20};

Duration pause_before_restart(unsigned failures) {
  Duration pause = failures == 0 ? Duration::zero() : kRestartPause;
  for (; failures > 1 && pause < kRestartPauseAtMost; --failures) pause *= 2;
  return std::min(pause, kRestartPauseAtMost);
}

}  // namespace

void FailureHandler::tick(Turn& turn) {
  check_hangs(turn);
  stalls_.tick(turn);
  for (auto& [guest, watched] : watched_) {
    if (stalls_.decides_about(guest)) watched.reconnects_by = turn.now.at + kReconnectsWithin;
    if (turn.now.at < watched.reconnects_by ||
        late_writes_.storage_failed_within(kResumePause, turn.now.at))
      watched.retried_until = {};
  }
  if (!guests_.connected()) return;
  const auto revisions = input_revisions(board_, table_, guests_);
  if (revisions == scanned_ && turn.now.at < next_deadline()) return;
  scanned_ = revisions;
  if (disarmed_or_undecided(board_)) return watched_.clear();
  std::vector<GuestId> concerned;
  for (const auto& own : table_.entries())
    if (idle_.is_supervised(own) &&
        (own.failures > 0 || watched_.contains(own.guest) || guests_.failure_of(own.guest)))
      concerned.push_back(own.guest);
  std::erase_if(watched_,
                [&](const auto& one) { return !std::ranges::contains(concerned, one.first); });
  for (const auto& guest : concerned) check_guest(*table_.find(guest), turn);
}

void FailureHandler::check_guest(const GuestEntry& own, Turn& turn) {
  const auto now = turn.now.at;
  const auto failure = guests_.failure_of(own.guest);
  const auto [found, fresh] = watched_.try_emplace(own.guest);
  auto& watched = found->second;
  if (fresh || watched.failure != failure) {
    watched = {failure,
               now,
               response_time(own, failure, now),
               std::nullopt,
               false,
               watched.retried_until,
               watched.reconnects_by};
    if (failure && watched.reported())
      turn.note({Severity::warning, "target", table_.self(), own.guest, RecoveryId{}, Step::none,
                 own.name + " " + describe_failure(*failure) + "; something is done about it in " +
                     std::to_string(whole_ms(watched.respond_at - now) / 1000) + " s",
                 WallTime{}, Event::guest_failed});
  }
  if (failure) {
    // A resume's answer says only that the guest is paused again.
    watched.out_of_space = watched.out_of_space || guests_.find(own.guest)->out_of_space;
    if (!watched.left && !watched.resuming && now >= watched.respond_at)
      respond(own, watched, turn);
  } else if (now - watched.since >= policy_.steady) {
    watched_.erase(found);
    if (own.failures > 0) table_.change(own.guest)->failures = 0;
  }
}

Instant FailureHandler::response_time(const GuestEntry& own, std::optional<Failure> failure,
                                      Instant now) const {
  const auto* seen = guests_.find(own.guest);
  auto wait =
      own.failures < policy_.restarts ? pause_before_restart(own.failures) : Duration::zero();
  if (failure == Failure::io_error) wait = kResumePause;
  if (seen != nullptr && seen->running == Running::crashed) wait = std::max(wait, kCrashSettles);
  return late_writes_.restart_time(own.guest, now + wait);
}

void FailureHandler::respond(const GuestEntry& own, Watched& watched, Turn& turn) {
  const Failure failure = *watched.failure;
  auto response = response_to(failure, own, policy_);
  // The error may have passed, or every host may get it. So the guest keeps its memory unless a
  // resume has failed while its stores answered; StallHandler decides about those that do not.
  // A full store is full for every host, and after the last restart a resume is all that is left.
  if (failure == Failure::io_error && response == FailureResponse::elsewhere &&
      (turn.now.at >= watched.retried_until || watched.out_of_space ||
       own.failures >= policy_.restarts ||
       !capacity_.can_restart_elsewhere(own, table_.self(), turn.now.at)))
    response = FailureResponse::resume;
  if (response == FailureResponse::resume) {
    // One at a time: where storage hangs, so does the call.
    if (std::ranges::any_of(watched_,
                            [](const auto& one) { return one.second.resuming.has_value(); }))
      watched.respond_at = turn.now.at + kResumePause;
    else
      resume(own, watched, turn);
  } else if (response == FailureResponse::leave || own.failures >= policy_.restarts) {
    watched.left = true;
    turn.note(
        {Severity::error, "target", table_.self(), own.guest, RecoveryId{}, Step::none,
         own.name + " " + describe_failure(failure) + " and is left so: " + why_left(own, response),
         WallTime{}, watched.reported() ? Event::guest_unplaced : Event::guest_failed});
  } else {
    restart(own, failure, response, turn);
  }
}

void FailureHandler::resume(const GuestEntry& own, Watched& watched, Turn& turn) {
  watched.resuming = order_act(Act::resume, own, turn).ticket;
  watched.retried_until = turn.now.at + kResumeFailsWithin;
}

void FailureHandler::restart(const GuestEntry& own, Failure failure, FailureResponse response,
                             Turn& turn) {
  const RecoveryId recovery{turn.random.bits()};
  StopPlan plan{describe_failure(failure), recovery};
  plan.failed = true;
  plan.writes_late = failure == Failure::io_error;
  auto& changed = stopper_.begin(own.guest, std::move(plan));
  changed.anew = response == FailureResponse::elsewhere ? Anew::elsewhere : Anew::anywhere;
  ++changed.failures;
  const bool reported = watched_.at(own.guest).reported();
  watched_.erase(own.guest);
  turn.note({Severity::warning, "target", table_.self(), own.guest, recovery, Step::failed,
             own.name + " " + describe_failure(failure) + ": it starts anew" +
                 (changed.anew == Anew::elsewhere ? ", on another host if one is fit" : ""),
             WallTime{}, reported ? Event::none : Event::guest_failed});
}

// A guest that waits for its storage or its network is silent too.
void FailureHandler::check_hangs(Turn& turn) {
  hangs_.tick(turn.now.at);
  for (const GuestId guest : hangs_.silent_guests()) {
    const auto& own = *table_.find(guest);
    const auto* seen = guests_.find(guest);
    if (!guests_.responsive() || seen == nullptr || seen->running != Running::yes ||
        !idle_.is_supervised(own) || late_writes_.possible(guest, turn.now.at) ||
        late_writes_.storage_failed_within(policy_.hang_after, turn.now.at) ||
        table_.has_network_down(own) || disarmed_or_undecided(board_))
      hangs_.excuse(guest);
    else if (hangs_.state_of(guest) == HangDetector::State::hung && !left_hung_.contains(guest))
      respond_to_hang(own, turn);
  }
  std::erase_if(left_hung_,
                [&](GuestId guest) { return hangs_.state_of(guest) != HangDetector::State::hung; });
}

void FailureHandler::respond_to_hang(const GuestEntry& own, Turn& turn) {
  const auto response = own.hang.response;
  const auto what = own.name + " hangs: for " + wardom::to_text(policy_.hang_after) +
                    " it has not answered, used a disk or sent a packet";
  if (response == FailureResponse::leave || own.failures >= policy_.restarts) {
    left_hung_.insert(own.guest);
    return turn.note({Severity::error, "target", table_.self(), own.guest, RecoveryId{}, Step::hung,
                      what + "; it is left so: " + why_left(own, response), WallTime{},
                      Event::guest_failed});
  }
  const RecoveryId recovery{turn.random.bits()};
  StopPlan plan{"hung", recovery, kHungShutdown};
  plan.for_hang = true;
  auto& changed = stopper_.begin(own.guest, std::move(plan));
  changed.anew = response == FailureResponse::elsewhere ? Anew::elsewhere : Anew::anywhere;
  ++changed.failures;
  hangs_.excuse(own.guest);
  watched_.erase(own.guest);
  turn.note({Severity::warning, "target", table_.self(), own.guest, recovery, Step::hung, what,
             WallTime{}, Event::guest_failed});
  turn.note({Severity::warning, "target", table_.self(), own.guest, recovery, Step::failed,
             own.name + " starts anew" +
                 (changed.anew == Anew::elsewhere ? ", on another host if one is fit" : "")});
}

void FailureHandler::add_hang_problems(std::vector<Problem>& list) const {
  for (const GuestId guest : hangs_.silent_guests()) {
    const auto* own = table_.find(guest);
    const auto state = hangs_.state_of(guest);
    if (own == nullptr || state == HangDetector::State::well) continue;
    list.push_back({state == HangDetector::State::never_answered ? "guest-silent/never"_problem
                    : state == HangDetector::State::hung         ? "guest-silent"_problem
                                                                 : "guest-silent/together"_problem,
                    about_guest(own->name),
                    {{"agent", Flag{own->hang.alive_when.sign == UpSign::agent}},
                     {"port", Flag{own->hang.alive_when.sign == UpSign::port}},
                     {"why_left", left_hung_.contains(guest) ? why_left(*own, own->hang.response)
                                                             : std::string()}}});
  }
}

std::string FailureHandler::why_left(const GuestEntry& own, FailureResponse response) const {
  if (response == FailureResponse::leave) return "so its response to that says";
  return "it has started anew " + std::to_string(own.failures) + " times, and has not run for " +
         wardom::to_text(policy_.steady) + " since";
}

bool FailureHandler::on_resume_done(const ActDone& done, Turn& turn) {
  const auto found = watched_.find(done.guest);
  if (found == watched_.end() || found->second.resuming != done.ticket) return false;
  found->second.resuming.reset();
  found->second.respond_at = turn.now.at + kResumePause;
  if (!done.ok)
    turn.note({Severity::warning, "libvirt", table_.self(), done.guest, RecoveryId{}, Step::none,
               "libvirt: " + done.error});
  return true;
}

// A resume in progress may have been lost with the connection.
void FailureHandler::on_libvirt_disconnected() {
  for (auto& [guest, watched] : watched_) watched.resuming.reset();
}

void FailureHandler::on_table_reset() {
  watched_.clear();
  scanned_ = {};
}

Instant FailureHandler::next_deadline() const {
  auto next = Instant::never();
  if (!guests_.connected()) return next;
  for (const auto& [guest, watched] : watched_) {
    if (!watched.failure)
      next = std::min(next, watched.since + policy_.steady);
    else if (!watched.left && !watched.resuming)
      next = std::min(next, watched.respond_at);
  }
  return next;
}

void FailureHandler::add_problems(std::vector<Problem>& list) const {
  add_hang_problems(list);
  stalls_.add_problems(list);
  for (const auto& own : table_.entries()) {
    const auto* seen = guests_.find(own.guest);
    if (!guests_.connected() || !idle_.is_supervised(own)) continue;
    const auto failure = guests_.failure_of(own.guest);
    // libvirt forgets a transient guest that has ended.
    if (!failure && seen != nullptr && seen->running != Running::no) continue;
    const auto found = watched_.find(own.guest);
    const bool left = failure && found != watched_.end() && found->second.left;
    const bool by_response = left && response_to(*failure, own, policy_) == FailureResponse::leave;
    list.push_back({seen == nullptr                 ? "guest-failed/gone"_problem
                    : !failure                      ? "guest-failed"_problem
                    : *failure == Failure::crash    ? "guest-failed/crash"_problem
                    : *failure == Failure::io_error ? "guest-failed/io-error"_problem
                                                    : "guest-failed/shutdown"_problem,
                    about_guest(own.name),
                    {{"left", Flag{by_response}},
                     {"restarts", left && !by_response ? std::to_string(own.failures) : ""},
                     {"full", Flag{found != watched_.end() && found->second.out_of_space}},
                     {"steady", policy_.steady}}});
  }
}

}  // namespace wardom::core
