#include "libha/features/guests/pacemaker_settings.hpp"

#include "libha/base/text/join.hpp"
#include "libha/features/guests/guest_rules.hpp"

namespace wardom::daemon {

std::vector<std::string> ignored_by_pacemaker(const Sight& sight, const GuestWishes& policy) {
  // Wardom itself carries these out, and other guests may wait for `up_when`.
  auto rest = policy;
  rest.isolation.reset();
  rest.migration = {};
  rest.up_when = {};
  if (rest == GuestWishes{}) return {};
  const auto directory = directory_of(sight);
  std::vector<std::string> keys;
  for (const auto& setting : api::guest_settings())
    if (setting.print(rest, directory) != setting.default_value) keys.emplace_back(setting.key);
  return keys;
}

void add_ignored_settings(const Sight& sight, std::vector<core::Problem>& list) {
  const auto& member = sight.loop.member();
  for (const auto& own : member.own_table().guests) {
    if (own.manager != Manager::pacemaker || own.phase != GuestPhase::holding ||
        own.holder != member.incarnation())
      continue;
    if (const auto keys = ignored_by_pacemaker(sight, own); !keys.empty())
      list.push_back({"rule-has-no-effect/pacemaker"_problem,
                      core::about_guest(own.name),
                      {{"settings", joined(keys)}}});
  }
}

}  // namespace wardom::daemon
