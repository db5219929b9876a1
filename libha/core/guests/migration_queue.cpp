#include "libha/core/guests/migration_queue.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/evacuation_rules.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/health/health_view.hpp"
#include "libha/core/migration/across_domains.hpp"
#include "libha/core/migration/windows.hpp"
#include "libha/core/model/local_disks.hpp"

namespace wardom::core {
namespace {

// Of each attempt of an evacuation. Its wait has no limit.
constexpr Duration kEvacuationTimeout = std::chrono::minutes{30};
// The next round of balancing knows better than further attempts.
constexpr unsigned kMostBalancingRetries = 1;
// The decider assigns a guest within this time, unless a budget is used up.
constexpr Duration kMigrationAssignTimeout = std::chrono::seconds{10};
// The same, while the target of an earlier attempt has neither refused the guest nor been judged.
constexpr Duration kMigrationReassignTimeout = std::chrono::minutes{2};
// Times the number of attempts so far.
constexpr Duration kMigrationRetryPause = std::chrono::seconds{2};
// Between two looks whether the guest's own job is over.
constexpr Duration kLongestGuestJobPause = std::chrono::minutes{1};
// Time windows and heartbeats are looked at so often.
constexpr Duration kQueuePlanInterval = std::chrono::seconds{1};
// So many requests that wait for a budget are made known to the decider, and so many are given a
// target by the planner only to wait for it.
constexpr std::size_t kMaxBlockedRequests = 8;

std::string no_assignment_text(HostId to) {
  return "the decider gave no assignment to " + host_text(to) +
         " in time; is it alive and in service, with libvirt and the state volume? see "
         "`wardomctl status`";
}

}  // namespace

// One pass over the waiting requests, in their order.
struct MigrationQueue::Plan {
  MigrationLoad load;                 // with the requests that have their turn
  std::set<HostId> fit;               // hosts that can take guests
  std::vector<MigrationJob> asked{};  // the requests that have their turn
  std::set<HostId> awaited{};         // targets of blocked requests that the decider is told of
  std::size_t blocked_choices{0};
  bool reserved{false};  // an overdue request keeps its place in the budgets
};

// ---- requests -----------------------------------------------------------------------------------

void MigrationQueue::on_request(const MigrateGuest& request, Turn& turn) {
  if (auto why = why_refused(request, turn.now); !why.empty())
    return reject_request(request.request, 1, std::move(why), turn);
  if (const auto found = entries_.find(request.guest); found != entries_.end())
    withdraw(found->second, "another request took its place", turn);
  add(*table_.find(request.guest), request, turn.now.at + request.patience,
      routes_.policy().retries, turn);
}

std::string MigrationQueue::why_refused(const MigrateGuest& request, Now now) const {
  if (!table_.loaded()) return "the state volume is not read yet; see `wardomctl status`";
  if (table_.declared_dead()) return "this host's incarnation was declared dead; reboot it";
  const auto* own = table_.find_held(request.guest);
  if (own == nullptr) return "this host does not hold it";
  if (const auto no = migrator_.why_not_migratable(*own); !no.empty()) return own->name + " " + no;
  if (migrator_.is_foreign(request.to))
    if (auto no = why_stays_in_domain(*own, request.spec, level_); !no.empty()) return no;
  if (auto no = disks_forbid(*own, request.spec, level_); !no.empty()) return no;
  if (request.spec.cause == MigrationCause::balance && own->pinned) return own->name + " is pinned";
  if (request.to == table_.self()) return own->name + " is on that host already";
  if (auto no = why_target_is_closed(request); !no.empty()) return no;
  if (migrator_.contains(request.guest))
    return own->name + " is being handed over already; wait for the answer";
  if (const auto found = entries_.find(request.guest);
      found != entries_.end() && !found->second.is_unasked())
    return own->name + " is queued for a migration already; wait for the answer, or run " +
           "`wardomctl migration cancel " + own->name + "`";
  if (request.spec.method == MigrationMethod::post_copy && level_ < kSecondLevel)
    return "post-copy waits until the domain has risen to format level 2; upgrade all of its "
           "hosts, or migrate by pre-copy";
  if (!request.spec.in_window) return {};
  const auto wait = time_until_open(routes_.policy().windows, clock_, now.wall);
  if (wait == Duration::zero() || wait < request.patience) return {};
  return "the next window of migration.windows opens in " +
         wardom::to_text(std::chrono::ceil<std::chrono::minutes>(wait)) +
         ", after this request's timeout; give a longer --timeout, or leave out --in-window";
}

// An evacuation chooses another target, and the decider withdraws a move of its round.
std::string MigrationQueue::why_target_is_closed(const MigrateGuest& request) const {
  const auto illness = request.request == Ticket{} ? std::nullopt : illness_of(request.to, request);
  if (!illness) return {};
  const auto target = host_text(request.to);
  return target + (illness == Exclusion::Reason::ill ? " is ill" : " is being evacuated") +
         "; choose another host, or see `wardomctl health " + target + "`";
}

std::optional<Exclusion::Reason> MigrationQueue::illness_of(HostId to,
                                                            const MigrateGuest& request) const {
  return routes_.planner().illness(table_.self(), to, request.spec.cause);
}

TargetPlan MigrationQueue::plan_targets(TargetQuery query, Instant now) const {
  std::vector<MigrationJob> asked;
  for (const auto& [guest, entry] : entries_) {
    const auto* facts = find_guest_facts(table_.board(), guest);
    if (!entry.in_progress() && facts != nullptr && facts->standing.empty())
      asked.push_back(job_of(entry));
  }
  const auto jobs = load();
  query.load = &jobs;
  return routes_.plan(std::move(query), asked, now);
}

void MigrationQueue::add_evacuation(const GuestEntry& own, MigrationSpec spec,
                                    unsigned most_retries, Turn& turn) {
  const auto move = evacuation_move(table_, own);
  add(own, {Ticket{}, own.guest, move ? move->to : kNoHost, kEvacuationTimeout, std::move(spec)},
      Instant::never(), std::min(most_retries, routes_.policy().retries), turn);
}

void MigrationQueue::add_balancing(const GuestEntry& own, const BalanceMove& move, Turn& turn) {
  MigrationSpec spec;
  spec.cause = MigrationCause::balance;
  spec.allow_post_copy = false;
  spec.in_window = true;
  spec.why = move.why;
  add(own, {Ticket{}, own.guest, move.to, kEvacuationTimeout, std::move(spec)}, Instant::never(),
      std::min(kMostBalancingRetries, routes_.policy().retries), turn);
}

void MigrationQueue::add(const GuestEntry& own, MigrateGuest request, Instant deadline,
                         unsigned retries, Turn& turn) {
  const auto now = turn.now.at;
  Entry entry{std::move(request), own.name, own.priority, ++arrivals_, now, deadline};
  entry.link = entry.request.spec.link.value_or(routes_.policy().link);
  entry.history.retries_left = retries;
  const auto ahead = std::ranges::count_if(entries_, [&](const auto& one) {
    const Entry& other = one.second;
    return other.in_progress() || (other.wait != Wait::window && other.rank(now) < entry.rank(now));
  });
  if (std::cmp_greater_equal(ahead, routes_.policy().max)) entry.wait = Wait::source;
  entry.wait = held_back(entry, turn.now).value_or(entry.wait);
  emit(MigrationEvent::Kind::queued, entry, wait_text(entry), turn);
  entries_.emplace(own.guest, std::move(entry));
  plan_at_ = now;
}

void MigrationQueue::on_cancel(const CancelMigration& cancel, Turn& turn) {
  const auto found = entries_.find(cancel.guest);
  const std::string why = "it was cancelled by " + cancel.by;
  const bool aborts = migrator_.cancel(cancel.guest, why);
  if (!aborts && migrator_.contains(cancel.guest))
    return reject_request(cancel.request, 1,
                          "it has switched to its target, so there is no way back; migrate it "
                          "again once it runs there",
                          turn);
  if (!aborts && found == entries_.end())
    return reject_request(cancel.request, 1, "it has no migration to cancel", turn);
  turn.orders.replies.push_back({cancel.request, true, 0, ""});
  if (found == entries_.end()) return;
  found->second.history.cancelled = true;
  if (!aborts) fail(found->second, why, turn);
}

void MigrationQueue::on_lease_ended(Turn& turn) {
  for (const auto& [guest, entry] : entries_) {
    emit(MigrationEvent::Kind::failed, entry, "this host's lease has ended", turn);
    reject_for_ended_lease(entry.request.request, turn);
  }
  entries_.clear();
  failed_evacuations_.clear();
}

void MigrationQueue::hurry(Instant until) {
  for (auto& [guest, entry] : entries_) entry.deadline = std::min(entry.deadline, until);
  migrator_.hurry(until);
}

// ---- the tick -----------------------------------------------------------------------------------

void MigrationQueue::expire(Turn& turn) {
  for (auto at = entries_.begin(); at != entries_.end();) {
    const Entry& entry = (at++)->second;
    if (entry.in_progress() || turn.now.at < entry.deadline) continue;
    fail(entry,
         entry.wait == Wait::decider ? no_assignment_text(entry.request.to)
                                     : "its time was over while it waited for " + wait_text(entry),
         turn);
  }
}

void MigrationQueue::tick(Turn& turn) {
  if (entries_.empty()) return;
  drop_obsolete(turn);
  begin_assigned(turn);
  if (turn.now.at >= plan_at_ || planned_revision_ != table_.board().revision()) plan(turn);
  ask_decider(turn);
}

// A stop, a failure or an end of protection goes before a request that waits.
void MigrationQueue::drop_obsolete(Turn& turn) {
  std::map<GuestId, const GuestEntry*> held;
  for (const auto& own : table_.entries())
    if (table_.holds(own) && entries_.contains(own.guest)) held.emplace(own.guest, &own);
  for (auto at = entries_.begin(); at != entries_.end();) {
    auto& [guest, entry] = *at++;
    if (entry.in_progress()) continue;
    const auto found = held.find(guest);
    if (found == held.end()) {
      fail(entry, "this host holds it no more", turn);
      continue;
    }
    const GuestEntry& own = *found->second;
    entry.priority = own.priority;
    // After a failed attempt, libvirt may take a moment to report that the guest runs again.
    const bool state_known = guests_.connected() && turn.now.at >= entry.not_before;
    if (auto no = migrator_.why_not_migratable(own); !no.empty() && (state_known || own.parting)) {
      fail(entry, std::move(no), turn);
    } else if (auto disks = disks_forbid(own, entry.request.spec, level_); !disks.empty()) {
      fail(entry, std::move(disks), turn);
    } else if (auto closed = why_target_is_closed(entry.request); !closed.empty()) {
      fail(entry, std::move(closed), turn);
    } else if (!is_needed(entry)) {
      withdraw(entry, evacuation_over_text(entry.request.spec.cause), turn);
    } else if (entry.is_evacuation()) {  // going home is not urgent, and leaving is
      entry.request.spec.in_window =
          evacuation_move(table_, own).value_or(EvacuationMove{}).to != kNoHost;
    }
  }
}

// A decider of an earlier release grants every request, so this host holds its own budget too.
void MigrationQueue::begin_assigned(Turn& turn) {
  const auto* leading = table_.board().leading_decision();
  if (leading == nullptr || !guests_.connected()) return;
  for (const auto& assignment : leading->assignments) {
    const auto found = entries_.find(assignment.guest);
    if (found == entries_.end() || migrator_.contains(assignment.guest)) continue;
    Entry& entry = found->second;
    if (is_paused(entry) || illness_of(assignment.target, entry.request)) continue;
    const auto wanted_link = entry.request.spec.link;
    const bool asked = std::ranges::contains(entry.asked_for, assignment.target) &&
                       (!wanted_link || assignment.link.value_or(*wanted_link) == *wanted_link);
    if (asked && migrator_.unsent() < routes_.policy().max && migrator_.can_use(assignment))
      begin(entry, assignment, turn);
  }
}

void MigrationQueue::begin(Entry& entry, const Assignment& assignment, Turn& turn) {
  entry.request.to = assignment.target;
  entry.link = assignment.link.value_or(entry.link);
  entry.wait = Wait::nothing;
  entry.ask_at.reset();
  entry.asked_for.clear();
  ++entry.history.attempts;
  entry.history.failure.clear();

  auto& spec = entry.attempt = entry.request.spec;
  spec.link = entry.link;
  const auto& own = *table_.find(assignment.guest);
  spec.max_pause = pause_budget(spec.max_pause, own, routes_.policy());
  spec.allow_post_copy =
      allows_post_copy(spec.allow_post_copy, own, routes_.policy()) && level_ >= kSecondLevel;
  if (!spec.copy_images.empty() || assignment.leaves_domain()) spec.allow_post_copy = false;
  if (!may_post_copy(entry) || migrator_.is_paused(assignment.guest)) {
    spec.allow_post_copy = false;
    spec.method = entry.request.spec.method = MigrationMethod::pre_copy;
  }
  spec.rate_mib = routes_.rate(job_of(entry), entry.request.spec.rate_mib, load());
  migrator_.begin(assignment, spec, std::min(entry.deadline, turn.now.at + entry.request.patience));
  emit(MigrationEvent::Kind::began, entry, "", turn);
  plan_at_ = turn.now.at;
}

void MigrationQueue::plan(Turn& turn) {
  Plan plan{load(), routes_.fit_hosts(turn.now.at)};
  share_rates(plan.load, turn);
  for (const GuestId guest : waiting_by_rank(turn.now.at))
    plan_entry(entries_.at(guest), plan, turn);
  plan_at_ = turn.now.at + kQueuePlanInterval;
  planned_revision_ = table_.board().revision();
  for (const auto& [guest, entry] : entries_)
    if (entry.wait == Wait::pause) plan_at_ = std::min(plan_at_, entry.not_before);
}

void MigrationQueue::plan_entry(Entry& entry, Plan& plan, Turn& turn) {
  const auto now = turn.now.at;
  const auto& policy = routes_.policy();
  const auto wait_silently = [&](Wait wait) {
    entry.wait = wait;
    entry.ask_at.reset();
  };
  if (const auto wait = held_back(entry, turn.now)) {
    if (wait == Wait::window) entry.since = now;
    return wait_silently(*wait);
  }
  const bool may_reserve = entry.rank(now).overdue() && !plan.reserved;
  if (!may_reserve && plan.load.exhausted(job_of(entry), policy) == Budget::source)
    return wait_silently(Wait::source);
  if (entry.is_evacuation() && plan.blocked_choices >= kMaxBlockedRequests)
    return wait_silently(Wait::target);
  if (!plan_route(entry, plan, turn)) return;

  const auto job = job_of(entry);
  const auto budget = plan.load.exhausted(job, policy);
  const bool fit = plan.fit.contains(job.to) || migrator_.is_foreign(job.to);
  if (fit && (!budget || may_reserve)) {
    plan.load.add(job);
    plan.asked.push_back(job);
  }
  if (!budget) return await_decider(entry, fit, turn);
  plan.reserved = plan.reserved || (fit && may_reserve);
  if (entry.is_evacuation()) ++plan.blocked_choices;
  entry.wait = budget == Budget::source   ? Wait::source
               : budget == Budget::target ? Wait::target
                                          : Wait::link;
  // The decider keeps a place for the first request to each target, against other sources.
  const bool first =
      plan.awaited.size() < kMaxBlockedRequests && plan.awaited.insert(job.to).second;
  if (first || may_reserve)
    entry.ask_at = entry.ask_at.value_or(now);
  else
    entry.ask_at.reset();
}

// false: the request has failed, and is gone.
bool MigrationQueue::plan_route(Entry& entry, const Plan& plan, Turn& turn) {
  const auto now = turn.now.at;
  auto& request = entry.request;
  // The target stays while its assignment is expected, unless it has no room in its budget.
  const bool expected = entry.wait == Wait::decider && entry.ask_at &&
                        !illness_of(request.to, request) &&
                        !plan.load.exhausted(job_of(entry), routes_.policy());
  if (entry.is_evacuation() && !expected) {
    const auto found = routes_.plan_evacuation(*table_.find(request.guest), entry.history.failed_on,
                                               plan.load, plan.asked, now);
    if (found.targets.empty()) {
      fail(entry, kNoHostCanTakeIt + found.why, turn, /*no_target=*/true);
      return false;
    }
    request.to = found.best();
  }
  entry.link = request.spec.link ? *request.spec.link
                                 : routes_.choose_link(request.to, entry.history.failed_link, now);
  return true;
}

// The budgets have room for the request, as far as this host knows.
void MigrationQueue::await_decider(Entry& entry, bool target_fit, Turn& turn) {
  const auto now = turn.now.at;
  if (entry.wait != Wait::decider || !entry.ask_at) {
    entry.wait = Wait::decider;
    entry.ask_at = entry.unanswered_since = now;
  }
  auto& request = entry.request;
  const auto* facts = find_guest_facts(table_.board(), request.guest);
  const bool reassigns = target_fit && facts != nullptr && !facts->standing.empty();
  const auto timeout = reassigns ? kMigrationReassignTimeout : kMigrationAssignTimeout;
  if (now < entry.unanswered_since + timeout) return;
  entry.unanswered_since = now;
  if (const auto* leading = table_.board().leading_decision();
      leading != nullptr && migrator_.is_foreign(request.to))
    if (const auto origin =
            unsettled_origin(*leading, request.guest, *migrator_.foreign_domain(request.to)))
      return fail(entry,
                  "it came from domain " + std::to_string(origin->value) +
                      ", which has not recorded that yet; try again once that domain has a decider",
                  turn);
  // The decider may keep the room for a request of another host.
  if (target_fit && load().any_other_than(request.guest)) return;
  if (!target_fit && !request.other_targets.empty()) {
    request.to = request.other_targets.front();
    request.other_targets.erase(request.other_targets.begin());
  } else if (entry.is_evacuation() || entry.history.attempts > 0 || routes_.is_dead(request.to)) {
    fail(entry, no_assignment_text(request.to), turn);
  }
}

void MigrationQueue::ask_decider(Turn& turn) {
  const auto& me = table_.me();
  for (auto& [guest, entry] : entries_) {
    if (!entry.ask_at || turn.now.at < *entry.ask_at) continue;
    entry.ask_at = turn.now.at + kAssignRequestInterval;
    const HostId to = entry.request.to;
    if (!std::ranges::contains(entry.asked_for, to)) entry.asked_for.push_back(to);
    PleaseAssign please{table_.self(), me.incarnation, me.epoch, guest, entry.priority, false, to};
    if (level_ >= kSecondLevel) please.link = entry.link;
    turn.orders.asks.push_back(please);
  }
}

void MigrationQueue::share_rates(const MigrationLoad& load, Turn& turn) {
  for (auto& [guest, entry] : entries_) {
    if (!entry.in_progress()) continue;
    const auto rate = routes_.rate(job_of(entry), entry.request.spec.rate_mib, load);
    if (std::exchange(entry.attempt.rate_mib, rate) != rate) migrator_.limit(guest, rate, turn);
  }
}

// ---- outcomes -----------------------------------------------------------------------------------

void MigrationQueue::on_outcome(const MigrationOutcome& outcome, Turn& turn) {
  plan_at_ = turn.now.at;
  if (outcome.guest_lost || outcome.lost_at_destination)
    turn.orders.migration_events.push_back({.kind = MigrationEvent::Kind::lost,
                                            .guest = outcome.guest,
                                            .why = "the guest's memory is lost: " + outcome.why});
  const auto found = entries_.find(outcome.guest);
  if (found == entries_.end() || !found->second.in_progress()) return;
  Entry& entry = found->second;
  if (!outcome.done) return retry_or_fail(entry, outcome, turn);
  emit(MigrationEvent::Kind::done, entry, "", turn);
  if (entry.request.request != Ticket{})
    turn.orders.replies.push_back({entry.request.request, true, 0, ""});
  remove(outcome.guest);
}

void MigrationQueue::retry_or_fail(Entry& entry, const MigrationOutcome& outcome, Turn& turn) {
  auto& request = entry.request;
  auto& history = entry.history;
  if (outcome.attempted && outcome.retry != Retry::later) ++history.sent;
  if (!outcome.guest_lost && !history.cancelled && !is_needed(entry))
    return withdraw(entry, evacuation_over_text(request.spec.cause), turn);
  if (outcome.retry == Retry::never || outcome.guest_lost || history.cancelled)
    return fail(entry, outcome.why, turn);
  if (outcome.retry == Retry::later) return await_guest_job(entry, outcome.why, turn);
  if (outcome.not_converging) {  // by pre-copy it would not converge another time either
    if (!entry.attempt.allow_post_copy.value_or(false) ||
        request.spec.method == MigrationMethod::post_copy)
      return fail(entry, outcome.why, turn);
    requeue(entry, outcome.why + "; post-copy follows", Duration::zero(), turn);
    request.spec.method = MigrationMethod::post_copy;
    return;
  }
  const Duration pause = history.attempts * kMigrationRetryPause;
  if (history.retries_left == 0 || turn.now.at + pause >= entry.deadline)
    return fail(entry, outcome.why, turn);
  history.failed_on.push_back(request.to);
  HostId next = request.to;
  if (entry.is_evacuation()) {
    if (const auto* own = table_.find(request.guest))
      next = routes_.plan_evacuation(*own, history.failed_on, {}, {}, turn.now.at).best();
  } else if (!request.other_targets.empty()) {
    next = request.other_targets.front();
    request.other_targets.erase(request.other_targets.begin());
  }
  const bool repeats = std::ranges::contains(history.failed_on, next);
  if (next == kNoHost || (repeats && outcome.retry == Retry::elsewhere))
    return fail(entry, outcome.why, turn);
  --history.retries_left;
  history.failed_link = outcome.attempted ? std::optional{entry.link} : std::nullopt;
  requeue(entry, outcome.why, pause, turn);
  request.to = next;
}

// This is no attempt: a backup may take hours, and must not lead to a restart.
void MigrationQueue::await_guest_job(Entry& entry, const std::string& job, Turn& turn) {
  --entry.history.attempts;
  entry.guest_job = job;
  entry.wait = Wait::pause;
  entry.not_before = turn.now.at + std::clamp((turn.now.at - entry.since) / 4, kMigrationRetryPause,
                                              kLongestGuestJobPause);
  emit(MigrationEvent::Kind::queued, entry, job, turn);
}

void MigrationQueue::requeue(Entry& entry, const std::string& why, Duration pause, Turn& turn) {
  emit(MigrationEvent::Kind::retrying, entry, why, turn);
  entry.history.failure = why;
  entry.guest_job.clear();
  entry.wait = Wait::pause;
  entry.not_before = turn.now.at + pause;
}

void MigrationQueue::fail(const Entry& entry, std::string why, Turn& turn, bool no_target) {
  const auto& history = entry.history;
  if (!history.failure.empty())
    why = history.failure + "; before the next attempt: " + why;
  else if (history.attempts > 1)
    why += " (" + std::to_string(history.attempts) + " attempts)";
  emit(MigrationEvent::Kind::failed, entry, why, turn);
  const GuestId guest = entry.request.guest;
  if (entry.request.request != Ticket{}) reject_request(entry.request.request, 1, why, turn);
  if (entry.is_unasked())
    failed_evacuations_.push_back({guest, std::move(why), history.sent, history.cancelled, false,
                                   entry.is_balancing(), no_target});
  remove(guest);
}

// Only a request that nobody waits for.
void MigrationQueue::withdraw(const Entry& entry, const std::string& why, Turn& turn) {
  emit(MigrationEvent::Kind::failed, entry, why, turn);
  turn.orders.migration_events.back().withdrawn = why;
  failed_evacuations_.push_back(
      {entry.request.guest, why, entry.history.sent, false, true, entry.is_balancing()});
  remove(entry.request.guest);
}

void MigrationQueue::remove(GuestId guest) {
  entries_.erase(guest);
  plan_at_ = {};
}

void MigrationQueue::emit(MigrationEvent::Kind kind, const Entry& entry, std::string why,
                          Turn& turn) {
  turn.orders.migration_events.push_back({kind, entry.request.guest, entry.name, entry.request.to,
                                          entry.in_progress() ? entry.attempt : entry.request.spec,
                                          std::move(why)});
}

// ---- queries ------------------------------------------------------------------------------------

bool MigrationQueue::waits_for_balance(GuestId guest) const {
  const auto found = entries_.find(guest);
  return found != entries_.end() && found->second.is_balancing() && !found->second.in_progress();
}

// false: the guest is still here, and the cause of its evacuation's request is over.
bool MigrationQueue::is_needed(const Entry& entry) const {
  const auto* own = entry.is_evacuation() ? table_.find_held(entry.request.guest) : nullptr;
  if (own == nullptr) return true;
  const auto move = evacuation_move(table_, *own);
  return move && move->cause == entry.request.spec.cause;
}

bool MigrationQueue::is_paused(const Entry& entry) const {
  if (entry.request.spec.cause != MigrationCause::health) return false;
  const auto& ruling = standing_ruling(table_.board());
  return ruling.pause != HealthPause::none || !ruling.in_force;
}

// A guest in post-copy is lost with either host, so Wardom does not choose it for an ill one.
bool MigrationQueue::may_post_copy(const Entry& entry) const {
  if (!entry.is_evacuation()) return true;
  const auto& ruling = standing_ruling(table_.board());
  const auto* own = ruling.in_force ? ruling.find(table_.self()) : nullptr;
  return entry.request.spec.cause != MigrationCause::health &&
         (own == nullptr || own->called < HealthState::quarantined);
}

// What a request waits for before it waits for the budgets.
std::optional<MigrationQueue::Wait> MigrationQueue::held_back(const Entry& entry, Now now) const {
  if (now.at < entry.not_before) return Wait::pause;
  if (is_paused(entry)) return Wait::recovery;
  if (entry.request.spec.in_window &&
      time_until_open(routes_.policy().windows, clock_, now.wall) > Duration::zero())
    return Wait::window;
  if (!guests_.connected()) return Wait::libvirt;
  return std::nullopt;
}

// This host knows of its own jobs before the volume shows them.
MigrationLoad MigrationQueue::load() const {
  auto load = routes_.load();
  for (const auto& [guest, entry] : entries_)
    if (entry.in_progress()) load.add(job_of(entry));
  return load;
}

MigrationJob MigrationQueue::job_of(const Entry& entry) const {
  // At level 1 the decider knows no job's link.
  const bool known = level_ >= kSecondLevel || entry.in_progress();
  return {entry.request.guest, table_.self(), entry.request.to,
          known ? std::optional{entry.link} : std::nullopt};
}

std::vector<GuestId> MigrationQueue::waiting_by_rank(Instant now) const {
  std::vector<std::pair<MigrationRank, GuestId>> ranked;
  for (const auto& [guest, entry] : entries_)
    if (!entry.in_progress()) ranked.emplace_back(entry.rank(now), guest);
  std::ranges::sort(ranked);
  std::vector<GuestId> guests;
  guests.reserve(ranked.size());
  for (const auto& [rank, guest] : ranked) guests.push_back(guest);
  return guests;
}

std::string MigrationQueue::wait_text(const Entry& entry) const {
  const auto& policy = routes_.policy();
  const auto budget = [](const std::string& whose, const std::string& key, unsigned value) {
    return "the budget of " + whose + " (migration." + key + " = " + std::to_string(value) + ")";
  };
  const HostId to = entry.request.to;
  switch (entry.wait) {
    case Wait::pause:
      return entry.guest_job.empty() ? "its next attempt" : entry.guest_job;
    case Wait::libvirt:
      return "libvirt on " + host_text(table_.self());
    case Wait::recovery:
      return "the end of a recovery or a split";
    case Wait::window:
      return "a time window (migration.windows)";
    case Wait::source:
      return budget(host_text(table_.self()), "max", policy.max);
    case Wait::target:
      return budget(to == kNoHost ? "a target" : host_text(to), "max_incoming",
                    policy.max_incoming);
    case Wait::link:
      return budget(entry.link == Link::mgmt ? "the mgmt link" : "the storage link", "max_per_link",
                    policy.max_per_link);
    case Wait::decider:
      return "the decider's assignment";
    case Wait::nothing:
      break;
  }
  return {};
}

std::vector<QueuedMigration> MigrationQueue::view(Instant now) const {
  std::vector<QueuedMigration> list;
  list.reserve(entries_.size());
  const auto show = [&](const Entry& entry, std::size_t place) {
    list.push_back({entry.request.guest, entry.name, entry.request.to,
                    entry.in_progress() ? entry.attempt : entry.request.spec, place,
                    entry.history.attempts, wait_text(entry)});
  };
  for (const auto& [guest, entry] : entries_)
    if (entry.in_progress()) show(entry, 0);
  std::size_t place = 0;
  for (const GuestId guest : waiting_by_rank(now)) show(entries_.at(guest), ++place);
  return list;
}

Instant MigrationQueue::next_deadline() const {
  auto next = entries_.empty() ? Instant::never() : plan_at_;
  for (const auto& [guest, entry] : entries_)
    if (!entry.in_progress())
      next = std::min({next, entry.deadline, entry.ask_at.value_or(Instant::never())});
  return next;
}

}  // namespace wardom::core
