// How setup ends: what the doctor finds on all hosts, and what the person is to type next. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "libha/admin/setup/plan.hpp"
#include "libha/admin/setup/report.hpp"

namespace wardom::setup {

struct Conclusion {
  std::vector<Finding> findings;  // one for all hosts that say the same
  bool passed{true};              // no check has failed, but for want of a measured watchdog
  bool pacemaker{false};
  std::vector<std::string> unmeasured;

  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string next_command() const;
};

// `reports`: of `wardomctl doctor --json`, by host.
Conclusion conclude(const Cluster& cluster, const Goal& goal, const Plan& plan,
                    const std::vector<Result<boost::json::value>>& reports);

}  // namespace wardom::setup
