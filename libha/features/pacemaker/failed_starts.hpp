// Starts that Pacemaker has asked of this host and then given up, which it shows by a stop. On the
// loop's thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class FailedStarts {
 public:
  FailedStarts(SightSource sight, std::function<void(const core::Note&)> tell)
      : sight_(std::move(sight)), tell_(std::move(tell)) {}

  // Returns what is to answer the start.
  control::Answer on_start(GuestId guest, const std::string& name, control::Answer answer);
  void on_stop(GuestId guest);
  void every_second();
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  struct Start {
    std::string name;
    std::string why;  // it has not succeeded
    bool is_given_up{false};
    bool was_pacemakers{false};
    Instant given_up_at{};
  };

  SightSource sight_;
  std::function<void(const core::Note&)> tell_;
  std::map<GuestId, Start> starts_;
};

}  // namespace wardom::daemon
