#include "libha/features/migration/migration_desk.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <random>
#include <utility>

#include "libha/core/base/migration_id.hpp"
#include "libha/core/migration/planner.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_requests.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;
using history::MigrationState;

// Beyond a request's own time, in which the core calls an overdue migration off.
constexpr Duration kCallOffTime = std::chrono::seconds{10};

// nullptr: the request names none.
Result<const HostConfig*> named_target(const Sight& sight, const MigrationRequest& request,
                                       const GuestEntry& guest) {
  if (request.home && guest.away.from != kNoHost) {
    if (const auto* host = sight.config.find_host(guest.away.from)) return host;
    return failure("the host from which " + guest.name +
                   " was taken over is not in wardom.toml any more; name another host");
  }
  if (!request.to) return nullptr;
  if (request.to_node && sight.nodes != nullptr) return sight.nodes->host_of(*request.to);
  if (const auto* host = request.to_node || request.balance ? member_called(sight, *request.to)
                                                            : sight.config.find_host(*request.to))
    return host;
  return failure(unknown_host(*request.to).message);
}

std::optional<json::value> refusal_unless_alive(const Sight& sight, const std::string& guest,
                                                const HostConfig& target) {
  using Reason = core::Exclusion::Reason;
  const auto no = sight.loop.member().migration_planner().exclusion(
      sight.self.id, target.id, core::MigrationCause::command, sight.loop.now().at);
  if (!no || (no->reason != Reason::down && no->reason != Reason::link_down)) return std::nullopt;
  return reply_error(kFailed, target.name + " is " + core::to_text(no->state) + ", so " + guest +
                                  " stays here; `wardomctl why " + target.name + "`");
}

// The reply, where there is one before the guest and its target are looked into.
std::optional<json::value> early_reply(const Sight& sight, const core::GuestView& view,
                                       const HostConfig* target, bool dry_run) {
  const auto& member = sight.loop.member();
  const auto& name = view.entry.name;
  if (target != nullptr && target->id == sight.self.id)
    return reply_error(kUsage, "guest migrate: " + target->name + " is this host");
  if (target != nullptr && view.owner == target->id && view.entry.phase == GuestPhase::holding)
    return already_on(target->name);
  if (view.owner != sight.self.id)
    return reply_error(kFailed,
                       name + " is not on this host" +
                           (view.owner == kNoHost
                                ? std::string()
                                : ", but on " + Names(sight.config, member).host_text(view.owner)) +
                           "; it is sent from where it runs");
  if (!sight.config.migration)
    return reply_error(kUsage,
                       "wardom.toml has no [migration], which says how hosts reach each other's "
                       "libvirt; see wardom.toml(5)");
  if (target == nullptr || dry_run) return std::nullopt;
  return refusal_unless_alive(sight, name, *target);
}

core::MigrationCause cause_of(const MigrationRequest& request) {
  if (request.balance) return core::MigrationCause::balance;
  return request.to_node ? core::MigrationCause::pacemaker : core::MigrationCause::command;
}

core::MigrationMode mode_asked_in(const MigrationRequest& request) {
  if (request.mode == api::MigrateMode::pre_copy) return core::MigrationMode::pre_copy;
  if (request.mode == api::MigrateMode::post_copy) return core::MigrationMode::post_copy;
  return core::MigrationMode::automatic;
}

// What the core is asked, by the dry run as by the command.
core::MigrateGuest order_for(GuestId guest, const MigrationRequest& request,
                             const MigrationPlan& plan, Duration timeout) {
  core::MigrateGuest order{Ticket{}, guest,     plan.targets.front().host,
                           timeout,  plan.spec, plan.other_targets()};
  if (request.balance) order.spec.why = request.balance->why;
  order.spec.in_window = request.in_window;
  return order;
}

std::string wait_or_cancel(const history::MigrationRecord& record) {
  return "wait for that, or end it with `wardomctl migration cancel " + record.id + "`";
}

}  // namespace

std::string cannot_cancel(const history::MigrationRecord& record) {
  const auto what = "migration " + record.id + " of " + record.name;
  if (record.state == MigrationState::verifying || record.state == MigrationState::done ||
      record.state == MigrationState::unverified)
    return what + " is past cancelling: the guest has switched to " + record.to;
  if (record.state == MigrationState::unknown)
    return what + " cannot be cancelled from here: " + record.why;
  return what + " has ended already (" + to_text(record.state) + "): " + record.why;
}

// ---- requests -----------------------------------------------------------------------------------

void MigrationDesk::migrate(const Call<api::MigrateGuest>& call) {
  const auto& answer = call.answer;
  auto read = read_migration_request(call.request);
  if (!read) return answer(reply_error(kUsage, "guest migrate: " + read.error().message));
  auto& asked = read.value();
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  const auto view = member.guest_called(asked.guest);
  if (!view && !has_read_all(member)) return answer(not_yet());
  if (!view) return answer(api::error_reply(kFailed, no_guest(asked.guest)));
  const auto target = named_target(sight, asked, view->entry);
  if (!target) return answer(reply_error(kUsage, target.error().message));
  if (auto reply = early_reply(sight, *view, target.value(), asked.dry_run))
    return answer(std::move(*reply));
  if (asked.home && target.value() == nullptr)
    return answer(reply_error(kFailed, view->entry.name +
                                           " was not taken over from another domain; " +
                                           "name a host in place of --home"));
  if (asked.balance && asked.balance->from != sight.self.name)
    return answer(
        reply_error(kFailed, view->entry.name + " has come to " + sight.self.name +
                                 " since the plan was made; see `wardomctl balance plan`"));
  MigrationAsk ask{view->entry.guest,    target.value() == nullptr ? kNoHost : target.value()->id,
                   mode_asked_in(asked), asked.copy_storage,
                   asked.max_pause_ms,   asked.bandwidth_mib,
                   asked.dry_run,        cause_of(asked)};
  ask.overrides = asked.checked_overrides;
  ask.home = asked.home;
  if (asked.dry_run)
    return plan_(ask, [this, later = call.later(), asked, guest = ask.guest](MigrationPlan plan) {
      if (const auto* other = tracker_.requested_for(guest))
        plan.refuse({"migrating", "it is being migrated already", wait_or_cancel(*other)});
      if (plan.possible()) {
        const auto now = core_.sight();
        const auto& own = now.loop.member();
        const auto order = order_for(guest, asked, plan, timeout_of(asked, plan));
        if (const auto why = own.why_refused(order, now.loop.now()); !why.empty())
          plan.refuse({"refused", Names(now.config, own).in_text(why)});
      }
      later.reply(dry_run_of(plan));
    });
  const auto& name = view->entry.name;
  if (const auto* other = tracker_.requested_for(view->entry.guest))
    return answer(
        reply_error(kFailed, name + " is being migrated already; " + wait_or_cancel(*other)));
  if (asked.id && tracker_.find(*asked.id) != nullptr)
    return answer(reply_error(kUsage, "guest migrate: another migration has the id " + *asked.id));
  if (waiters_.size() >= kMaxPending) return answer(too_many());
  const auto by = asked.to_node ? "Pacemaker on " + sight.self.name : asker(sight, call.line);
  const bool asks_again = asked.id.has_value();
  if (!asks_again) asked.id = draw_migration_id(std::random_device{});
  tracker_.open(*asked.id, view->entry, ask.cause, by,
                target.value() == nullptr ? "" : target.value()->name);
  // Pacemaker takes a failure for a guest that is still here, so it does not wait for the probe.
  const auto until = asked.detach    ? Waiter::Until::queued
                     : asked.to_node ? Waiter::Until::switched
                                     : Waiter::Until::ended;
  const auto now = sight.loop.now().at;
  waiters_.push_back({*asked.id, until, now + asked.wait + kCallOffTime, asks_again, answer});
  if (target.value() != nullptr) checking_[*asked.id] = target.value();
  plan_(ask, [this, asked, now](const MigrationPlan& plan) { begin(asked, plan, now); });
}

// A dry run is not among the migrations that are under way.
Duration MigrationDesk::timeout_of(const MigrationRequest& request,
                                   const MigrationPlan& plan) const {
  if (request.timeout) return *request.timeout;
  return automatic_timeout(request, *core_.sight().config.migration,
                           (plan.size.memory_bytes + plan.size.disk_bytes) >> 20,
                           tracker_.under_way() - (request.dry_run ? 0 : 1));
}

void MigrationDesk::begin(const MigrationRequest& request, const MigrationPlan& plan,
                          Instant asked) {
  const auto& id = *request.id;
  checking_.erase(id);
  const auto* record = tracker_.find(id);
  if (record == nullptr || record->state != MigrationState::checking) return;  // ended meanwhile
  auto timeout = timeout_of(request, plan);
  if (request.timeout) timeout -= core_.sight().loop.now().at - asked;
  if (!plan.possible() || timeout <= Duration::zero()) {
    tracker_.on_reply(id, false, "");
    return answer_waiters(
        id, false,
        plan.possible()
            ? reply_error(kFailed, plan.name + " stays on " + plan.from +
                                       ": the check took all of the time; give a longer timeout")
            : reply_error(plan.exit_code, refusal_text(plan)));
  }
  auto order = order_for(record->guest, request, plan, timeout);
  order.request = core_.ticket();
  order.spec.by = record->by;
  for (auto& waiter : waiters_) {
    if (waiter.id != id) continue;
    waiter.remarks = remark_text(plan);
    for (const auto& remark : plan.findings.remarks)
      if (remark.id == kToleranceFinding)
        waiter.answer = with_admission(waiter.answer, {remark.id, remark.why, remark.fix});
  }
  submitted_[order.request] = {id};
  core_.tell(std::move(order));
}

void MigrationDesk::wait(const Call<api::WaitForMigrationHere>& call) {
  const Duration time = call.request.patience_ms.value_or(kUsualGuestCommand);
  if (waiters_.size() >= kMaxPending) return call.answer(too_many());
  waiters_.push_back({call.request.id, Waiter::Until::ended, core_.sight().loop.now().at + time,
                      true, call.answer});
  tick();
}

void MigrationDesk::cancel(const Call<api::CancelMigrationHere>& call) {
  const auto sight = core_.sight();
  const auto& answer = call.answer;
  const auto& id = call.request.id;
  const auto* record = tracker_.find(id);
  if (record == nullptr || record->from != sight.self.name)
    return answer(reply_error(kFailed, sight.self.name + " has no migration " + id));
  if (record->state >= MigrationState::verifying)
    return answer(reply_error(kFailed, cannot_cancel(*record)));
  if (waiters_.size() >= 2 * kMaxPending) return answer(too_many());
  const auto by = asker(sight, call.line);
  tracker_.cancelled_by(id, by);
  waiters_.push_back(
      {id, Waiter::Until::cancelled, sight.loop.now().at + kCancelTimeout, false, answer});
  if (record->state == MigrationState::checking &&
      std::ranges::none_of(submitted_, [&](const auto& one) { return one.second.id == id; })) {
    tracker_.on_reply(id, false, "");
    return tick();
  }
  const auto ticket = core_.ticket();
  submitted_[ticket] = {id, true};
  core_.tell(core::CancelMigration{ticket, record->guest, by});
}

// ---- answers ------------------------------------------------------------------------------------

void MigrationDesk::on_reply(const core::Reply& reply) {
  const auto found = submitted_.extract(reply.request);
  if (found.empty()) return;
  const auto& id = found.mapped().id;
  const auto sight = core_.sight();
  const auto text = Names(sight.config, sight.loop.member()).in_text(reply.text);
  if (found.mapped().cancels) {
    if (reply.ok) return;
    tracker_.cancelled_by(id, "");
    return answer_waiters(id, true, reply_error(reply.exit_code, text));
  }
  tracker_.on_reply(id, reply.ok, text);
  if (tracker_.find(id) == nullptr)
    return answer_waiters(id, false,
                          reply.ok ? reply_with(mapping::write(api::UnrecordedMigration{}))
                                   : reply_error(reply.exit_code, text));
  for (auto& waiter : waiters_)
    if (waiter.id == id && !reply.ok) waiter.exit_code = reply.exit_code;
}

void MigrationDesk::answer_waiters(const std::string& id, bool only_cancellers,
                                   const json::value& reply) {
  for (auto& waiter : std::exchange(waiters_, {})) {
    if (waiter.id == id && (!only_cancellers || waiter.until == Waiter::Until::cancelled))
      waiter.answer(reply);
    else
      waiters_.push_back(std::move(waiter));
  }
}

// The check would wait for the libvirtd of a host that has just been cut off.
void MigrationDesk::refuse_lost_targets() {
  for (const auto& [id, target] : checking_) {
    const auto* record = tracker_.find(id);
    if (record == nullptr || record->state != MigrationState::checking) continue;
    if (const auto refusal = refusal_unless_alive(core_.sight(), record->name, *target)) {
      tracker_.on_reply(id, false, "");
      answer_waiters(id, false, *refusal);
    }
  }
}

void MigrationDesk::tick() {
  if (waiters_.empty()) return;
  refuse_lost_targets();
  const auto now = core_.sight().loop.now().at;
  for (auto& waiter : std::exchange(waiters_, {})) {
    if (auto reply = reply_for(waiter, now))
      waiter.answer(std::move(*reply));
    else
      waiters_.push_back(std::move(waiter));
  }
}

// nullopt: it waits on.
std::optional<json::value> MigrationDesk::reply_for(const Waiter& waiter, Instant now) const {
  using Until = Waiter::Until;
  const auto* record = tracker_.find(waiter.id);
  if (record == nullptr)
    return reply_error(kFailed, "no migration " + waiter.id + " is on record at its source");
  const auto state = record->state;
  const bool switched = state == MigrationState::verifying || state == MigrationState::done ||
                        state == MigrationState::unverified;
  const bool reached = has_ended(state) ||
                       (waiter.until == Until::queued && state != MigrationState::checking) ||
                       (waiter.until != Until::ended && switched);
  if (!reached && now < waiter.deadline) return std::nullopt;
  api::MigrationOutcome shown{tracker_.shown(*record)};
  const auto failed = [&](int exit_code, std::string why) {
    return api::error_reply(
        {.exit = exit_code, .error = std::move(why), .result = mapping::write(shown)});
  };
  if (!reached && !waiter.asks_again)
    return failed(kFailed, "migration " + record->id + " of " + record->name + " is still " +
                               to_text(state) + (switched ? " on " + record->to : "") +
                               "; see `wardomctl migration show " + record->id + "`");
  if (waiter.until == Until::cancelled) {
    if (switched) return failed(kFailed, cannot_cancel(*record));
    shown.how = failure_text(*record);
    return reply_with(mapping::write(shown));
  }
  shown.warning = waiter.remarks;
  if (state == MigrationState::done && !record->why.empty())
    shown.warning += (shown.warning.empty() ? "" : ". ") + record->why;
  if (state == MigrationState::done || !has_ended(state) ||
      (waiter.until == Until::switched && switched))
    return reply_with(mapping::write(shown));
  return failed(waiter.exit_code, failure_text(*record));
}

// With what has become of the guest.
std::string MigrationDesk::failure_text(const history::MigrationRecord& record) const {
  if (record.state == MigrationState::unverified) return record.why;
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  const auto& guests = member.own_table().guests;
  const auto own = std::ranges::find(guests, record.guest, &GuestEntry::guest);
  const auto* seen = member.seen_here(record.guest);
  const bool stays = own != guests.end() && own->phase == GuestPhase::holding && !own->hand_over &&
                     !own->parting && seen != nullptr && seen->running == core::Running::yes;
  return record.why + (stays ? "; " + record.name + " goes on running on " + record.from
                             : "; see `wardomctl guest show " + record.name + "`");
}

}  // namespace wardom::daemon
