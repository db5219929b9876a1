#include "libha/admin/hosts/host_rules.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <boost/outcome/try.hpp>
#include <utility>

#include "libha/api/guest_commands.hpp"
#include "libha/api/policy/guest_settings.hpp"
#include "libha/api/rules.hpp"

namespace wardom::host_admin {

Outcome<std::vector<ChangedRules>> rules_without(const std::string& host,
                                                 const std::string& successor) {
  BOOST_OUTCOME_TRY(const auto exported, LocalDomain::call<api::ExportRules>({}));
  std::vector<ChangedRules> guests;
  for (const auto& guest : exported.guests) {
    ChangedRules changed{guest.name, guest.uuid};
    for (const auto& setting : api::guest_settings()) {
      const auto* value = guest.rules.if_contains(setting.key);
      if (setting.form.kind != api::ValueForm::Kind::hosts || value == nullptr) continue;
      BOOST_OUTCOME_TRY(auto names, or_failure(mapping::read<std::vector<std::string>>(*value)));
      if (!std::ranges::contains(names, host)) continue;
      std::ranges::replace(names, host, successor);
      std::erase(names, "");
      changed.rules[setting.key] = mapping::write(names);
    }
    if (!changed.rules.empty()) guests.push_back(std::move(changed));
  }
  return guests;
}

Outcome<void> set_rules(const std::vector<ChangedRules>& guests) {
  // A guest that is between two hosts takes no change.
  constexpr Duration kRulesSetWithin = std::chrono::minutes{2};
  for (const auto& guest : guests) {
    const auto request = mapping::overlaid(
        api::request_of<api::SetGuest>({guest.uuid, true}, ctl::who()), guest.rules);
    BOOST_OUTCOME_TRY(await(kRulesSetWithin, [&]() -> Outcome<std::string> {
      const auto answer = control::ask(control::kDefaultSocket, request, ctl::kProtectPatience);
      if (answer.exit_code == kDone) return std::string();
      BOOST_OUTCOME_TRY(const auto now, LocalDomain::call<api::ExportRules>({}));
      if (!std::ranges::contains(now.guests, guest.uuid, &api::ExportedGuest::uuid))
        return std::string();
      return "the rules of " + guest.name + " are not changed: " + answer.error;
    }));
  }
  return success();
}

std::string names_of(const std::vector<ChangedRules>& guests) {
  std::vector<std::string> names(guests.size());
  std::ranges::transform(guests, names.begin(), &ChangedRules::name);
  return some_names(names);
}

}  // namespace wardom::host_admin
