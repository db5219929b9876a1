// Takes requests to migrate a guest of this host, and to cancel that: checks them, hands them to
// the core, and answers when the tracker's record has come far enough. On the loop's thread.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/core_requests.hpp"
#include "libha/features/migration/migration_plan.hpp"
#include "libha/features/migration/migration_request.hpp"
#include "libha/features/migration/migration_tracker.hpp"

namespace wardom::daemon {

// The answer to a cancellation waits so long for the migration's end.
inline constexpr Duration kCancelTimeout = std::chrono::seconds{30};

class MigrationDesk {
 public:
  // MigrationCheck::plan.
  using Plan = std::function<void(const MigrationAsk&, std::function<void(MigrationPlan)>)>;

  MigrationDesk(CoreRequests& core, MigrationTracker& tracker, Plan plan)
      : core_(core), tracker_(tracker), plan_(std::move(plan)) {}

  // A failure of a migration that is on record has that record as its `result`.
  void migrate(const Call<api::MigrateGuest>& call);
  void wait(const Call<api::WaitForMigrationHere>& call);
  void cancel(const Call<api::CancelMigrationHere>& call);

  void on_reply(const core::Reply& reply);
  void tick();

 private:
  struct Waiter {
    enum class Until : std::uint8_t { queued, switched, ended, cancelled };
    std::string id;
    Until until;
    Instant deadline;
    bool asks_again;  // so at the deadline it is told how things stand, which is no failure
    control::Answer answer;
    int exit_code{kFailed};  // of a failure
    std::string remarks{};   // of the check
  };
  struct Submitted {
    std::string id;
    bool cancels{false};
  };

  Duration timeout_of(const MigrationRequest& request, const MigrationPlan& plan) const;
  void begin(const MigrationRequest& request, const MigrationPlan& plan, Instant asked);
  void refuse_lost_targets();
  void answer_waiters(const std::string& id, bool only_cancellers, const boost::json::value& reply);
  [[nodiscard]] std::optional<boost::json::value> reply_for(const Waiter& waiter,
                                                            Instant now) const;
  [[nodiscard]] std::string failure_text(const history::MigrationRecord& record) const;

  CoreRequests& core_;
  MigrationTracker& tracker_;
  Plan plan_;
  std::map<std::string, const HostConfig*> checking_;  // by id: the target that it names
  std::map<Ticket, Submitted> submitted_;
  std::vector<Waiter> waiters_;
};

// For a migration that has switched or ended.
std::string cannot_cancel(const history::MigrationRecord& record);

}  // namespace wardom::daemon
