// The commands of `wardomctl balance`. Called on the loop's thread; plans are made on another.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <optional>
#include <vector>

#include "libha/api/balance.hpp"
#include "libha/features/migration/migration_finder.hpp"
#include "libha/features/migration/migration_tracker.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// Plans that are being made or wait for that. Each holds a copy of the domain.
inline constexpr std::size_t kMaxPendingPlans = 4;

class BalanceDesk {
 public:
  // `loop`: runs on the loop's thread.
  BalanceDesk(boost::asio::io_context& loop, SightSource sight, MigrationFinder& finder,
              const MigrationTracker& tracker);

  void plan(const Call<api::PlanBalance>& call);
  void may_apply(const Call<api::MayApplyBalance>& call);
  void status(const Call<api::GetBalanceStatus>& call, std::optional<api::AppliedPlan> applying);

  void every_second();
  void add_notes(std::vector<core::Problem>& list) const;

 private:
  boost::asio::io_context& loop_;
  SightSource sight_;
  MigrationFinder& finder_;
  const MigrationTracker& tracker_;
  std::optional<core::Problem> applied_;
  std::size_t pending_{0};
  std::optional<boost::asio::thread_pool> worker_;  // from the first plan on
};

}  // namespace wardom::daemon
