#include "libha/features/health/remedies/nova_evacuation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <tuple>

#include "libha/base/json/lookup.hpp"

namespace wardom::health {

std::string serialize_attempts(const AttemptsById& attempts) {
  boost::json::array list;
  for (const auto& [id, one] : attempts)
    list.emplace_back(boost::json::object{{"id", id},
                                          {"name", one.name},
                                          {"attempts", one.count},
                                          {"open", one.open},
                                          {"error", one.error}});
  return boost::json::serialize(boost::json::object{{"instances", list}}) + "\n";
}

AttemptsById parse_attempts(const std::string& text) {
  boost::system::error_code error;
  const auto document = boost::json::parse(text, error);
  AttemptsById attempts;
  for (const auto& one : json_lookup::list_at(document, "/instances")) {
    const auto id = json_lookup::text_at(one, "/id");
    const auto count = json_lookup::value_at(one, "/attempts").to_number<unsigned>(error);
    if (id.empty() || error) continue;
    attempts[id] = {json_lookup::text_at(one, "/name"), count,
                    json_lookup::value_at(one, "/open") == boost::json::value(true),
                    json_lookup::text_at(one, "/error")};
  }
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
