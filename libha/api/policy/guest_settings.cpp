#include "libha/api/policy/guest_settings.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/check.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"

namespace wardom::api {
namespace {

Level level_of(const GuestSetting& setting) {
  if (setting.tag != 0) return kFourthLevel;
  core::GuestChange change;
  change.named.set(setting.part);
  if (change.needs_third_level()) return kThirdLevel;
  return change.needs_second_level() ? kSecondLevel : kFirstLevel;
}

// Empty: all hosts would obey it.
std::string why_not_yet(const GuestSetting& setting, Understood understood) {
  if (const auto level = level_of(setting); understood.level < level)
    return "needs format level " + std::to_string(level.value) +
           ", to which the domain rises once all hosts run this release";
  if (understood.newest_tag < setting.tag)
    return "is not known to all hosts yet; upgrade the others to this release, and start Wardom "
           "on each";
  return {};
}

}  // namespace

const char* setting_key(std::size_t part) {
  const auto all = guest_settings();
  const auto found =
      std::ranges::find_if(all, [&](const auto& one) { return one.tag == 0 && one.part == part; });
  WARDOM_CHECK(found != all.end());
  return found->key;
}

Result<core::GuestChange> change_of(GuestWishes policy, const boost::json::object& request,
                                    const Directory& directory, Understood understood,
                                    std::span<const GuestSetting> settings) {
  core::GuestChange change{std::move(policy), {}};
  for (const auto& setting : settings) {
    const auto* value = request.if_contains(setting.key);
    if (value == nullptr || value->is_null() || *value == "") continue;
    const auto refusal = [&](const std::string& why) { return failure(setting.key + (" " + why)); };
    if (const auto parsed = setting.parse(*value, directory, change.to); !parsed)
      return refusal(parsed.error().message);
    if (const auto why = why_not_yet(setting, understood); !why.empty()) {
      if (setting.print(change.to, directory) != setting.default_value) return refusal(why);
    } else if (setting.tag != 0) {
      change.named_tags.insert(setting.tag);
    } else {
      change.named.set(setting.part);
    }
  }
  return change;
}

boost::json::object all_settings(const GuestWishes& policy, const Directory& directory) {
  boost::json::object all;
  for (const auto& setting : guest_settings()) all[setting.key] = setting.print(policy, directory);
  return all;
}

boost::json::object own_settings(const GuestWishes& policy, const Directory& directory) {
  boost::json::object own;
  for (const auto& setting : guest_settings())
    if (auto value = setting.print(policy, directory); value != setting.default_value)
      own[setting.key] = std::move(value);
  return own;
}

}  // namespace wardom::api
