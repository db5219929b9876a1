#include "libha/features/health/remedies/nova_evacuation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <tuple>

#include "libha/base/json/mapping.hpp"

namespace wardom::health {
namespace {

struct KeptAttempts {
  std::string id;
  std::string name;
  std::optional<unsigned> attempts;
  bool open{false};
  std::string error;
};
BOOST_DESCRIBE_STRUCT(KeptAttempts, (), (id, name, attempts, open, error))
void json_keys(mapping::Keys<KeptAttempts>& keys) { keys.may_lack().tolerate_wrong_values(); }

struct AttemptsFile {
  std::vector<KeptAttempts> instances;
};
BOOST_DESCRIBE_STRUCT(AttemptsFile, (), (instances))
void json_keys(mapping::Keys<AttemptsFile>& keys) { keys.may_lack().tolerate_wrong_values(); }

}  // namespace

std::string serialize_attempts(const AttemptsById& attempts) {
  AttemptsFile file;
  for (const auto& [id, one] : attempts)
    file.instances.push_back({id, one.name, one.count, one.open, one.error});
  return boost::json::serialize(mapping::write(file)) + "\n";
}

AttemptsById parse_attempts(const std::string& text) {
  AttemptsById attempts;
  if (const auto file = mapping::parse<AttemptsFile>(text))
    for (const auto& one : file.value().instances)
      if (!one.id.empty() && one.attempts)
        attempts[one.id] = {one.name, *one.attempts, one.open, one.error};
  return attempts;
}

bool is_migrating(const NovaInstance& instance) { return instance.task == "migrating"; }

EvacuationPlan plan_evacuation(std::vector<NovaInstance> instances, const AttemptsById& attempts,
                               const EvacuationLimits& limits, Instant now) {
  const MigrationAttempts none;
  const auto tried = [&](const NovaInstance& instance) -> const MigrationAttempts& {
    const auto found = attempts.find(instance.id);
    return found == attempts.end() ? none : found->second;
  };
  // One that fails holds no other up.
  std::ranges::sort(instances, {}, [&](const NovaInstance& instance) {
    return std::tie(tried(instance).count, instance.name, instance.id);
  });
  const auto busy = static_cast<std::size_t>(std::ranges::count_if(instances, is_migrating));
  EvacuationPlan plan;
  for (const auto& instance : instances) {
    const auto& earlier = tried(instance);
    const bool idle = instance.task.empty() && instance.status != "BUILD";
    if (is_migrating(instance))
      plan.migrating.push_back(instance.name);
    else if (idle && instance.status != "ACTIVE" && instance.status != "PAUSED")
      plan.staying.push_back(instance.name + " (" + instance.status + ")");
    else if (earlier.count >= limits.attempts)
      plan.staying.push_back(instance.name + " (" + earlier.error + ")");
    else if (idle && !earlier.open && now >= earlier.retry_at &&
             busy + plan.start.size() < limits.at_once)
      plan.start.push_back(instance);
    else
      plan.waiting.push_back(instance.name);
  }
  return plan;
}

}  // namespace wardom::health
