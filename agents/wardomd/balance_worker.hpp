// Runs the planner of balancing on a thread that exists only while it plans.
#pragma once

#include <functional>
#include <thread>
#include <utility>

#include "libha/port/balance_planner.hpp"

namespace wardom::daemon {

class BalanceWorker final : public port::BalancePlanner {
 public:
  // `planned` is called on that thread.
  explicit BalanceWorker(std::function<void(core::BalancePlanned)> planned)
      : planned_(std::move(planned)) {}

  void plan(core::PlanBalance order) override;

 private:
  std::function<void(core::BalancePlanned)> planned_;
  std::jthread thread_;
};

}  // namespace wardom::daemon
