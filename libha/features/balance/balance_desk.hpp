// The commands of `wardomctl balance`. Called on the loop's thread; plans are made on another.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/json/object.hpp>
#include <cstddef>
#include <optional>
#include <vector>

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

  // "balance-plan", with `goal` and `eagerness` in the place of wardom.toml's.
  void plan(const boost::json::object& request, const control::Answer& answer);
  // "balance-may-apply": refused while no migration is to begin. `now`: also outside the windows.
  void may_apply(const boost::json::object& request, const control::Answer& answer);
  // "balance-status".
  void status(const boost::json::object& request, const control::Answer& answer);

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
