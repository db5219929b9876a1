#include "libha/features/guests/guest_rules.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <boost/outcome/try.hpp>
#include <set>

#include "libha/core/model/setting_tags.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/filters.hpp"
#include "libha/features/guests/guest_directory.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

using core::has;

bool has_zones(const Sight& sight, const GuestRules& rules) {
  return std::ranges::any_of(sight.config.members(sight.self.domain), [&](const auto* host) {
    return !core::zone_of(host->labels, rules.apart_by).empty();
  });
}

// What is wrong with the rules whoever else there is; empty: nothing.
std::string contradiction(const Sight& sight, const GuestRules& rules) {
  std::vector<std::string> open;  // hosts that it may go to, but for their labels
  bool possible = false;
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const bool avoided = has(rules.avoid, host->id);
    const bool preferred = has(rules.prefer, host->id);
    const auto lacking = std::find_if(rules.labels.begin(), rules.labels.end(),
                                      [&](const auto& label) { return !has(host->labels, label); });
    if (avoided && preferred) return "prefers and avoids " + host->name + "; take one back";
    if (preferred && lacking != rules.labels.end())
      return "prefers " + host->name + ", which has no label " + *lacking + " in wardom.toml";
    if (!avoided) open.push_back(host->name);
    possible = possible || (!avoided && lacking == rules.labels.end());
  }
  if (possible && !rules.apart_by.empty() && !has_zones(sight, rules))
    return "is to be apart by the label prefix " + rules.apart_by +
           ", and no host of this domain has such a label; give each one a label such as " +
           rules.apart_by + "1 in wardom.toml";
  if (!rules.together.empty() && has(rules.apart, rules.together))
    return "is to be both with and apart from group " + rules.together + "; take one back";
  if (possible) return {};
  if (open.empty()) return "avoids every host of the domain";
  return "wants a host with the label " + joined(rules.labels) + ", and by wardom.toml none of " +
         joined(open) + " has it";
}

// What is wrong with its rules beside those of the other guests; empty: nothing.
std::string group_fault(const Sight& sight, const std::string& guest, const GuestRules& rules) {
  const auto& groups = sight.loop.member().capacity().groups();
  for (const auto& group : rules.apart) {
    std::size_t guests = 1;
    if (const auto found = groups.apart().find(group); found != groups.apart().end())
      for (const auto& other : found->second) {
        if (other.name == guest || to_uuid(other.guest) == guest) continue;
        if (!rules.together.empty() && other.rules.together == rules.together)
          return with_and_apart_text(other.name, rules.together, group);
        ++guests;
      }
    if (auto fault = overfull_group(sight, group, guests, rules); !fault.empty()) return fault;
  }
  return {};
}

// The guests that would wait for each other, in that order, were `first` to start after `next`;
// empty: none.
std::vector<std::string> circle(const core::Member& member, GuestId first, GuestId next) {
  std::vector<std::pair<GuestId, std::vector<std::string>>> open{{next, {}}};
  std::vector<GuestId> seen;
  while (!open.empty()) {
    auto [guest, way] = std::move(open.back());
    open.pop_back();
    const auto view = member.guest_called(to_uuid(guest));
    if (!view || has(seen, guest)) continue;
    seen.push_back(guest);
    way.push_back(view->entry.name);
    if (guest == first) return way;
    for (const auto& before : view->entry.after) open.emplace_back(before, way);
  }
  return {};
}

// A guest that `guest` can start after. Error: completes "after ".
Result<GuestId> predecessor(const Sight& sight, const std::string& guest, const std::string& name) {
  const auto& member = sight.loop.member();
  const auto itself = member.guest_called(guest);
  const auto before = member.guest_called(name);
  if (!before)
    return failure("names " + name +
                   ", and no protected guest is called so; `wardomctl guest list`");
  if (auto more = ambiguity(sight, name, recorded_as(sight, name)); !more.empty())
    return failure("is ambiguous: " + more);
  const auto id = before->entry.guest;
  if (name == guest || (itself && itself->entry.guest == id))
    return failure("names the guest itself");
  if (itself)
    if (const auto way = circle(member, itself->entry.guest, id); !way.empty()) {
      std::string text = itself->entry.name;
      for (const auto& next : way) text += " after " + next;
      return failure("names " + name + ", and they would wait for each other: " + text);
    }
  return id;
}

api::Understood understood_by_all(const core::Member& member) {
  api::Understood understood{member.level(), kNewestSettingTag};
  for (const HostId host : member.evidence().members())
    understood.newest_tag = std::min(understood.newest_tag, member.newest_setting_tag(host));
  return understood;
}

}  // namespace

api::Directory directory_of(const Sight& sight) {
  const auto is_member = [&sight](const HostConfig* host) {
    return host != nullptr && host->domain == sight.self.domain;
  };
  api::Directory directory;
  directory.host = [&sight, is_member](const std::string& name) -> Result<HostId> {
    if (const auto* host = sight.config.find_host(name); is_member(host)) return host->id;
    return failure("names " + name +
                   ", and no host of this domain is called so; `wardomctl host list`");
  };
  directory.host_name = [&sight, is_member](HostId id) {
    const auto* host = sight.config.find_host(id);
    return is_member(host) ? std::optional(host->name) : std::nullopt;
  };
  // Most answers name no other guest, so the index is made when it is first needed.
  directory.guest_name = [&sight, guests = std::optional<GuestDirectory>()](GuestId id) mutable {
    if (!guests) guests.emplace(sight.loop.member().guests());
    return guests->name_if_known(id);
  };
  return directory;
}

std::string overfull_group(const Sight& sight, const std::string& group, std::size_t guests,
                           const GuestRules& rules) {
  std::set<std::string_view> places;
  for (const auto* host : sight.config.members(sight.self.domain)) {
    const auto zone = core::zone_of(host->labels, rules.apart_by);
    places.insert(zone.empty() ? host->name : zone);
  }
  if (rules.apart_soft || guests <= places.size()) return {};
  return "would be one of " + std::to_string(guests) + " guests of group " + group +
         ", and the domain has " + std::to_string(places.size()) +
         (rules.apart_by.empty() ? " hosts" : " sets of hosts by the label " + rules.apart_by) +
         " to keep them apart on; a soft rule lets them share";
}

std::string with_and_apart_text(const std::string& other, const std::string& together,
                                const std::string& apart) {
  return "would be with " + other + " by group " + together + ", and apart from it by group " +
         apart + "; take one of the two out of a group";
}

Result<core::GuestChange> own_change(const Sight& sight, const std::string& guest,
                                     GuestWishes wishes, const json::object& request,
                                     const api::Directory& directory) {
  BOOST_OUTCOME_TRY(auto change, api::change_of(std::move(wishes), request, directory,
                                                understood_by_all(sight.loop.member())));
  if (const auto fault = contradiction(sight, change.to.rules); !fault.empty())
    return failure(guest + " " + fault);
  return change;
}

Result<core::GuestChange> checked_change(const Sight& sight, const std::string& guest,
                                         GuestWishes wishes, const json::object& request) {
  auto directory = directory_of(sight);
  directory.guest = [&](const std::string& name) { return predecessor(sight, guest, name); };
  BOOST_OUTCOME_TRY(auto change, own_change(sight, guest, std::move(wishes), request, directory));
  if (const auto fault = group_fault(sight, guest, change.to.rules); !fault.empty())
    return failure(guest + " " + fault);
  return change;
}

}  // namespace wardom::daemon
