// Port: plans a round of balancing off the loop's thread.
#pragma once

#include "libha/core/model/inputs.hpp"

namespace wardom::port {

class BalancePlanner {
 public:
  // Returns at once. Always answered by a core::BalancePlanned with the order's ticket; the core
  // gives no other order before that.
  virtual void plan(core::PlanBalance order) = 0;

 protected:
  ~BalancePlanner() = default;
};

}  // namespace wardom::port
