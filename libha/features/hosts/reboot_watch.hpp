// Reports a host that does not come back from a plain `reboot`. It has left in good order and
// without guests, so nothing else would. On the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class RebootWatch {
 public:
  RebootWatch(SightSource sight, std::function<void(const core::Note&)> tell)
      : sight_(std::move(sight)), tell_(std::move(tell)) {}

  void every_second();
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  struct Absence {
    Instant since;
    bool is_overdue{false};
    bool is_reported{false};
  };

  SightSource sight_;
  std::function<void(const core::Note&)> tell_;
  std::map<HostId, Absence> absent_;
};

}  // namespace wardom::daemon
