#include "libha/features/guests/rules_plan.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/features/guests/guest_directory.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_rules.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

bool is_default(std::string_view key, const json::value& value) {
  return std::ranges::any_of(api::guest_settings(), [&](const api::GuestSetting& setting) {
    return setting.key == key && setting.default_value == value;
  });
}

class RulesPlanner {
 public:
  RulesPlanner(const Sight& sight, const std::vector<api::NamedGuest>& unprotected)
      : sight_(sight), directory_(sight.loop.member().guests()), names_(directory_of(sight)) {
    names_.guest_name = [this](GuestId id) { return directory_.name_if_known(id); };
    for (const auto& guest : unprotected) directory_.add(guest.uuid, {guest.name});
  }

  api::RulesPlan plan(const std::vector<api::WantedRules>& listed) {
    for (std::size_t index = 0; index < listed.size(); ++index) identify(index, listed[index]);
    std::vector<api::PlannedRules> guests;
    for (const auto& [index, id] : in_order_) {
      auto& guest = directory_.all().at(id);
      auto before = api::all_settings(guest.policy, names_);
      guest.policy = policy_of(index, id, listed[index].rules);
      guests.push_back({directory_.unique_name(id), to_uuid(id), guest.is_protected,
                        std::move(before), api::all_settings(guest.policy, names_)});
    }
    check_groups();
    check_start_order();
    if (!faults_.empty()) return {.faults = std::move(faults_)};
    return {.guests = std::move(guests)};
  }

 private:
  void report(std::size_t index, std::string_view key, const std::string& what) {
    if (faults_.size() < kMaxConfigProblems)
      faults_.push_back({index, std::string(key), input::as_utf8(what)});
  }

  void identify(std::size_t index, const api::WantedRules& entry) {
    const auto by = entry.uuid.empty() ? &api::WantedRules::name : &api::WantedRules::uuid;
    const auto& key = mapping::key_of(by);
    const auto id = directory_.find(entry.*by);
    if (!id) return report(index, key, id.error().message);
    if (!indexes_.emplace(id.value(), index).second)
      return report(index, key, "this guest is listed twice; merge the two entries");
    in_order_.emplace_back(index, id.value());
  }

  // Key by key, so that a fault has its place.
  GuestWishes policy_of(std::size_t index, GuestId id, const json::object& rules) {
    GuestWishes policy;
    for (const auto& [key, value] : rules) {
      if (is_default(key, value)) continue;
      if (key == after_key_ && value.is_array()) {
        take_after(index, id, value.get_array(), policy);
        continue;
      }
      auto changed = own_change(sight_, directory_.unique_name(id), policy, {{key, value}}, names_);
      if (changed)
        policy = std::move(changed).value().to;
      else
        report(index, key, changed.error().message);
    }
    return policy;
  }

  void take_after(std::size_t index, GuestId id, const json::array& names, GuestWishes& policy) {
    if (names.size() > kMaxAfter)
      return report(index, after_key_, "has more than " + std::to_string(kMaxAfter) + " guests");
    for (const auto& name : names) {
      const auto other = directory_.find(name.is_string() ? std::string(name.get_string()) : "");
      if (!other)
        report(index, after_key_, other.error().message);
      else if (other.value() == id)
        report(index, after_key_, "names the guest itself; take it out");
      else if (!directory_.all().at(other.value()).is_protected &&
               !indexes_.contains(other.value()))
        report(index, after_key_,
               directory_.unique_name(other.value()) + " is not protected; list it too");
      else if (!std::ranges::contains(policy.after, other.value()))
        policy.after.push_back(other.value());
    }
  }

  void check_groups() {
    std::map<std::string, std::size_t> sizes;
    std::map<std::pair<std::string, std::string>, std::vector<GuestId>> in_both;
    for (const auto& [id, guest] : directory_.all())
      for (const auto& rules = guest.policy.rules; const auto& group : rules.apart) {
        ++sizes[group];
        if (!rules.together.empty()) in_both[{rules.together, group}].push_back(id);
      }
    for (const auto& [index, id] : in_order_)
      for (const auto& rules = directory_.all().at(id).policy.rules;
           const auto& group : rules.apart) {
        if (const auto fault = overfull_group(sight_, group, sizes[group], rules); !fault.empty()) {
          report(index, api::setting_key(core::GuestChange::kApart), fault);
          sizes[group] = 0;
        }
        if (const auto both = std::exchange(in_both[{rules.together, group}], {}); both.size() > 1)
          report(index, api::setting_key(core::GuestChange::kTogether),
                 with_and_apart_text(directory_.unique_name(both[both[0] == id ? 1 : 0]),
                                     rules.together, group));
      }
  }

  // Depth first and without recursion: a chain may be as long as the file.
  void check_start_order() {
    std::set<GuestId> cleared;
    for (const auto& [index, first] : in_order_) {
      std::vector<std::pair<GuestId, std::size_t>> way{{first, 0}};
      std::set<GuestId> on_way{first};
      while (!way.empty()) {
        const GuestId guest = way.back().first;
        const auto& after = directory_.all().at(guest).policy.after;
        if (way.back().second == after.size()) {
          cleared.insert(guest);
          on_way.erase(guest);
          way.pop_back();
          continue;
        }
        const GuestId next = after[way.back().second++];
        if (cleared.contains(next) || !directory_.all().contains(next)) continue;
        if (!on_way.insert(next).second) return report_circle(index, way, next);
        way.emplace_back(next, 0);
      }
    }
  }

  void report_circle(std::size_t index, const std::vector<std::pair<GuestId, std::size_t>>& way,
                     GuestId again) {
    constexpr std::size_t kMostNamed = 20;
    std::string text;
    std::size_t named = 0;
    for (auto at = std::ranges::find(way, again, &std::pair<GuestId, std::size_t>::first);
         at != way.end(); ++at) {
      if (indexes_.contains(at->first)) index = indexes_.at(at->first);
      if (++named <= kMostNamed) text += directory_.unique_name(at->first) + " after ";
    }
    report(index, after_key_,
           "these guests would wait for each other: " + text +
               (named > kMostNamed ? "... after " : "") + directory_.unique_name(again) +
               "; take one of these out");
  }

  const Sight& sight_;
  GuestDirectory directory_;
  api::Directory names_;
  std::map<GuestId, std::size_t> indexes_;  // of the listed guests, in the request
  std::vector<std::pair<std::size_t, GuestId>> in_order_;
  std::vector<api::RuleFault> faults_;
  const char* after_key_{api::setting_key(core::GuestChange::kAfter)};
};

}  // namespace

api::ExportedRules export_rules(const Sight& sight) {
  const auto views = guests_by_name(sight);
  const GuestDirectory directory(views);
  auto names = directory_of(sight);
  names.guest_name = [&](GuestId id) { return directory.name_if_known(id); };
  api::ExportedRules exported{sight.config.cluster.name,
                              sight.config.find_domain(sight.self.domain)->name};
  for (const auto& view : views) {
    const auto& entry = view.entry;
    exported.guests.push_back({input::as_utf8(entry.name), to_uuid(entry.guest), entry.manager,
                               entry.wanted, view.owner != kNoHost, entry.waived,
                               api::own_settings(entry, names)});
  }
  return exported;
}

api::RulesPlan plan_rules(const Sight& sight, const api::RulesPlanRequest& request) {
  return RulesPlanner(sight, request.unprotected).plan(request.guests);
}

}  // namespace wardom::daemon
