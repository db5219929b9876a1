// Which of a host's instances are migrated next, and which stay. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/features/health/remedies/nova_api.hpp"

namespace wardom::health {

// What was tried for one instance since the host began to be emptied.
struct MigrationAttempts {
  std::string name{};
  unsigned count{0};
  bool open{false};     // the last one was asked for, and its end has not been seen
  std::string error{};  // of the last one
  Instant retry_at{};   // not stored
};
using AttemptsById = std::map<std::string, MigrationAttempts>;

std::string serialize_attempts(const AttemptsById& attempts);
// What is damaged is left out: that costs a few more attempts.
AttemptsById parse_attempts(const std::string& text);

struct EvacuationLimits {
  std::size_t at_once{2};
  unsigned attempts{3};  // of each instance
};

struct EvacuationPlan {
  std::vector<NovaInstance> start;
  std::vector<std::string> migrating;  // names, whoever began it
  std::vector<std::string> waiting;    // for their turn, another attempt, or the end of a task
  std::vector<std::string> staying;    // "NAME (why)"
};

bool is_migrating(const NovaInstance& instance);

EvacuationPlan plan_evacuation(std::vector<NovaInstance> instances, const AttemptsById& attempts,
                               const EvacuationLimits& limits, Instant now);

}  // namespace wardom::health
