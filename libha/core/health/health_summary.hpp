// From a host's findings to the few causes that stand in its table, and what these amount to.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "libha/core/model/health_records.hpp"

namespace wardom::core {

// The causes of `record` after this report. Latched ones stay, and a report from before the last
// `host clear` latches none. A cause keeps its first wording, so that new readings change nothing.
std::vector<HealthCause> causes_after(const HealthRecord& record, const HostHealth& report);

// The gravest that a cause calls for. Without one: `healthy` while wardom-health is heard.
HealthState reported_state(const HealthRecord& record);

// One sentence.
std::string cause_text(const HealthCause& cause);

// Within this time every host has read its BMC again, and confirmed what it read.
constexpr Duration settling_time(const HealthPolicy& policy) {
  return 3 * std::max(policy.bmc_interval, policy.interval);
}

}  // namespace wardom::core
