// The live migrations that are asked of this host, from the request to its reply.
//
//   queued -> the decider assigns it -> one attempt by Migrator -> done, failed, or queued again
//
// A request waits for its time window and for the domain's budgets, by priority. The decider holds
// the budgets; the queue counts the same jobs, to ask only for what may be granted and to tell what
// a request waits for. A guest that waits is idle: whatever else happens to it ends its request.
// A guest has at most one request, so kMaxGuestsPerHost is the queue's limit.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/migration_routes.hpp"
#include "libha/core/guests/migrator.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/migration/budget.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// A migration of an evacuation, or of a round of balancing, that the queue has given up.
struct FailedEvacuation {
  GuestId guest;
  std::string why;
  unsigned sent{0};  // how often libvirt was told to send the guest
  bool cancelled{false};
  bool withdrawn{false};  // it was needed no more
  bool for_balance{false};
  bool no_target{false};
};

class MigrationQueue {
 public:
  MigrationQueue(const OwnTable& table, const LocalGuests& guests, MigrationRoutes routes,
                 Migrator& migrator)
      : table_(table), guests_(guests), routes_(std::move(routes)), migrator_(migrator) {}

  const MigrationRoutes& routes() const { return routes_; }
  // For a new request, behind those that wait.
  TargetPlan plan_targets(TargetQuery query, Instant now) const;
  // Empty: on_request() would queue it.
  std::string why_refused(const MigrateGuest& request, Now now) const;
  // Takes the place of a request that nobody has asked for, unless that has begun.
  void on_request(const MigrateGuest& request, Turn& turn);
  // The target is chosen when the guest's turn has come. `spec`: `cause`, `by` and `in_window`.
  // The policy's retries hold, up to `most_retries`.
  void add_evacuation(const GuestEntry& own, MigrationSpec spec, unsigned most_retries, Turn& turn);
  // By pre-copy, within a time window, and to the move's target only.
  void add_balancing(const GuestEntry& own, const BalanceMove& move, Turn& turn);
  // Of a guest that waits_for_balance().
  void withdraw_balancing(GuestId guest, const std::string& why, Turn& turn) {
    withdraw(entries_.at(guest), why, turn);
  }
  void on_cancel(const CancelMigration& cancel, Turn& turn);
  void on_outcome(const MigrationOutcome& outcome, Turn& turn);
  void on_lease_ended(Turn& turn);
  void set_clock(const LocalClock& clock) { clock_ = clock; }
  void set_level(Level level) { level_ = level; }
  // No migration that is asked for goes on for longer.
  void hurry(Instant until);

  // Fails the waiting requests whose time is over. Needs neither the volume nor the table.
  void expire(Turn& turn);
  void tick(Turn& turn);
  [[nodiscard]] std::vector<FailedEvacuation> take_failed_evacuations() {
    return std::exchange(failed_evacuations_, {});
  }

  bool contains(GuestId guest) const { return entries_.contains(guest); }
  // Its request is of add_balancing(), and no attempt is in progress.
  bool waits_for_balance(GuestId guest) const;
  // Those in progress first, then the others in their order.
  std::vector<QueuedMigration> view(Instant now) const;
  Instant next_deadline() const;

 private:
  enum class Wait : std::uint8_t {
    pause,
    libvirt,
    recovery,
    window,
    source,
    target,
    link,
    decider,
    nothing
  };
  // What the attempts so far have left.
  struct History {
    unsigned attempts{0};
    unsigned sent{0};
    unsigned retries_left{0};
    bool cancelled{false};
    std::vector<HostId> failed_on{};
    std::optional<Link> failed_link{};
    std::string failure{};
  };
  struct Entry {
    MigrateGuest request;  // `to` and `spec.method` are those of the present or next attempt
    std::string name{};
    std::int32_t priority{0};
    std::uint64_t arrival{0};
    Instant since{};  // it has waited for a budget
    Instant deadline{Instant::never()};
    Instant not_before{};
    Wait wait{Wait::decider};
    Link link{Link::storage};
    std::optional<Instant> ask_at{};  // nullopt: the decider is not asked for it
    Instant unanswered_since{};       // while it waits for the decider alone
    std::vector<HostId> asked_for{};  // targets, since the last attempt
    MigrationSpec attempt{};          // of the last attempt, with nothing unset
    History history{};
    std::string guest_job{};  // that has kept the last attempt from beginning

    bool in_progress() const { return wait == Wait::nothing; }
    bool is_evacuation() const { return core::is_evacuation(request.spec.cause); }
    // An operator may apply a plan too, and then waits for the reply.
    bool is_balancing() const {
      return request.spec.cause == MigrationCause::balance && request.request == Ticket{};
    }
    bool is_unasked() const { return is_evacuation() || is_balancing(); }
    MigrationRank rank(Instant now) const { return {priority, now - since, arrival}; }
  };
  struct Plan;

  std::string why_target_is_closed(const MigrateGuest& request) const;
  std::optional<Exclusion::Reason> illness_of(HostId to, const MigrateGuest& request) const;
  void add(const GuestEntry& own, MigrateGuest request, Instant deadline, unsigned retries,
           Turn& turn);
  void drop_obsolete(Turn& turn);
  void begin_assigned(Turn& turn);
  void begin(Entry& entry, const Assignment& assignment, Turn& turn);
  void plan(Turn& turn);
  void plan_entry(Entry& entry, Plan& plan, Turn& turn);
  bool plan_route(Entry& entry, const Plan& plan, Turn& turn);
  void await_decider(Entry& entry, bool target_fit, Turn& turn);
  void ask_decider(Turn& turn);
  void share_rates(const MigrationLoad& load, Turn& turn);
  void retry_or_fail(Entry& entry, const MigrationOutcome& outcome, Turn& turn);
  void await_guest_job(Entry& entry, const std::string& job, Turn& turn);
  void requeue(Entry& entry, const std::string& why, Duration pause, Turn& turn);
  void fail(const Entry& entry, std::string why, Turn& turn, bool no_target = false);
  void withdraw(const Entry& entry, const std::string& why, Turn& turn);
  void remove(GuestId guest);

  bool is_needed(const Entry& entry) const;
  bool is_paused(const Entry& entry) const;
  bool may_post_copy(const Entry& entry) const;
  std::optional<Wait> held_back(const Entry& entry, Now now) const;
  MigrationLoad load() const;
  MigrationJob job_of(const Entry& entry) const;
  std::vector<GuestId> waiting_by_rank(Instant now) const;
  std::string wait_text(const Entry& entry) const;
  static void emit(MigrationEvent::Kind kind, const Entry& entry, std::string why, Turn& turn);

  const OwnTable& table_;
  const LocalGuests& guests_;
  const MigrationRoutes routes_;
  Migrator& migrator_;
  LocalClock clock_;
  Level level_{kFirstLevel};
  std::map<GuestId, Entry> entries_;
  std::uint64_t arrivals_{0};
  std::vector<FailedEvacuation> failed_evacuations_;
  Instant plan_at_;
  std::uint64_t planned_revision_{0};  // of the board
};

}  // namespace wardom::core
