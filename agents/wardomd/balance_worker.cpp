#include "agents/wardomd/balance_worker.hpp"

#include <sched.h>

#include <system_error>

#include "libha/core/balance/planner.hpp"

namespace wardom::daemon {

void BalanceWorker::plan(core::PlanBalance order) {
  const Ticket ticket = order.ticket;
  try {
    // The last thread has answered, so joining it takes no time.
    thread_ = std::jthread([this, order = std::move(order)]() mutable {
      const sched_param ordinary{};
      ::sched_setscheduler(0, SCHED_BATCH, &ordinary);  // it must not preempt the loop
      auto made = core::plan_balance(*order.scene);
      order.scene.reset();
      planned_({order.ticket, std::move(made)});
    });
  } catch (const std::system_error&) {  // no thread can be had: this round moves nothing
    planned_({ticket, {}});
  }
}

}  // namespace wardom::daemon
