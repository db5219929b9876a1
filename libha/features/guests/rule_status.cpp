#include "libha/features/guests/rule_status.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::daemon {
namespace {

using Grouped = core::GuestGroups::Member;
using GroupedList = std::vector<Grouped>;

struct RuleStatus {
  const char* kind;  // as the option of `guest set`
  std::string name;  // of the group; or the hosts or labels
  GroupedList guests;
  bool soft{false};
  std::string by{};
  std::string breach{};                 // empty: it holds
  std::vector<std::string> breakers{};  // guests
  std::string mover{};                  // whose migration mends it; empty: that of any breaker
};

// A guest that is off breaks no rule, and one that migrates is about to be elsewhere.
bool is_settled(const Grouped& guest) {
  return guest.runs && guest.host != kNoHost && guest.to == kNoHost;
}

const std::vector<std::string>& labels_of(const Sight& sight, HostId host) {
  static const std::vector<std::string> kNone;
  const auto& labels = sight.loop.member().capacity().settings().labels;
  const auto found = labels.find(host);
  return found == labels.end() ? kNone : found->second;
}

// Its guests may differ in their options; the strictest ones count.
RuleStatus apart_status(const Sight& sight, const std::string& group, const GroupedList& guests) {
  RuleStatus status{"apart", group, guests, true};
  for (const auto& guest : guests) {
    status.soft = status.soft && guest.rules.apart_soft;
    if (status.by.empty()) status.by = guest.rules.apart_by;
  }
  std::map<std::string, std::vector<std::string>> by_place;
  for (const auto& guest : guests) {
    if (!is_settled(guest)) continue;
    const std::string zone(core::zone_of(labels_of(sight, guest.host), status.by));
    by_place[zone.empty() ? Names(sight).host_text(guest.host) : "hosts with the label " + zone]
        .push_back(guest.name);
  }
  std::vector<std::string> breaches;
  for (auto& [place, names] : by_place) {
    if (names.size() < 2) continue;
    std::ranges::sort(names);
    breaches.push_back(some_names(names) + " run on " + place);
    status.breakers.insert(status.breakers.end(), names.begin(), names.end());
  }
  status.breach = joined(breaches, "; ");
  return status;
}

// While a host is emptied, the guests of a group leave it one after the other.
RuleStatus together_status(const Sight& sight, const std::string& group,
                           const GroupedList& guests) {
  RuleStatus status{"together", group, guests};
  std::set<std::string> hosts;
  std::map<HostId, std::vector<std::string>> by_host;
  for (const auto& guest : guests) {
    if (!guest.runs || (guest.host == kNoHost && guest.to == kNoHost)) continue;
    if (!is_settled(guest) || sight.loop.member().maintenance(guest.host)) return status;
    hosts.insert(Names(sight).host_text(guest.host));
    by_host[guest.host].push_back(guest.name);
    status.breakers.push_back(guest.name);
  }
  std::ranges::sort(status.breakers);
  if (hosts.size() < 2) return status;
  status.breach = "they run on " + some_names({hosts.begin(), hosts.end()});
  status.mover = std::ranges::min_element(by_host, {}, [](const auto& one) {
                   return one.second.size();
                 })->second.back();
  return status;
}

void add_restrictions(const Sight& sight, const Grouped& guest, std::vector<RuleStatus>& all) {
  const Names names(sight);
  const auto add = [&](const char* kind, const std::vector<std::string>& words, bool broken) {
    if (words.empty()) return;
    all.push_back({kind, joined(words, ","), {guest}});
    if (!broken || !is_settled(guest)) return;
    all.back().breach = guest.name + " runs on " + names.host_text(guest.host);
    all.back().breakers = {guest.name};
  };
  std::vector<std::string> avoided;
  avoided.reserve(guest.rules.avoid.size());
  for (const HostId host : guest.rules.avoid) avoided.push_back(names.host_text(host));
  add("avoid", avoided, core::has(guest.rules.avoid, guest.host));
  add("label", guest.rules.labels, std::ranges::any_of(guest.rules.labels, [&](const auto& label) {
        return !core::has(labels_of(sight, guest.host), label);
      }));
}

std::vector<RuleStatus> all_rules(const Sight& sight) {
  const auto& groups = sight.loop.member().capacity().groups();
  std::vector<RuleStatus> all;
  for (const auto& [group, guests] : groups.apart())
    all.push_back(apart_status(sight, group, guests));
  for (const auto& [group, guests] : groups.together())
    all.push_back(together_status(sight, group, guests));
  for (const auto& guest : groups.restricted()) add_restrictions(sight, guest, all);
  return all;
}

}  // namespace

api::ListRules::Reply rule_list(const Sight& sight) {
  const Names names(sight);
  api::ListRules::Reply list;
  for (auto& rule : all_rules(sight)) {
    list.push_back(
        {rule.kind, rule.name, rule.soft, rule.by, {}, !rule.breach.empty(), rule.breach});
    std::ranges::sort(rule.guests, {}, &Grouped::name);
    for (const auto& guest : rule.guests)
      list.back().guests.push_back(
          {guest.name, names.host_name(guest.runs ? guest.host : kNoHost)});
  }
  return list;
}

void add_rule_problems(const Sight& sight, std::vector<core::Problem>& list) {
  const auto& groups = sight.loop.member().capacity().groups();
  for (auto& rule : all_rules(sight)) {
    if (!rule.breach.empty()) {
      const auto mover = shell_word(rule.mover.empty() ? rule.breakers.back() : rule.mover);
      list.push_back({"rule-broken"_problem,
                      core::about_guests(std::move(rule.breakers)),
                      {{"kind", rule.kind},
                       {"name", rule.name},
                       {"breach", rule.breach},
                       {"mover", mover},
                       {"soft", core::Flag{rule.soft}}},
                      rule.soft});
    }
  }
  for (const auto& [kind, by_name] :
       {std::pair{"apart", &groups.apart()}, std::pair{"together", &groups.together()}})
    for (const auto& [group, guests] : *by_name)
      if (guests.size() == 1 && guests.front().name != group && groups.has_guest_called(group))
        list.push_back({"rule-has-no-effect"_problem,
                        core::about_guest(guests.front().name),
                        {{"kind", kind},
                         {"group", group},
                         {"apart", core::Flag{by_name == &groups.apart()}},
                         {"together", core::Flag{by_name != &groups.apart()}}}});
}

std::string doubt_about_groups(const Sight& sight, GuestId guest, const GuestRules& rules) {
  const auto& groups = sight.loop.member().capacity().groups();
  const auto is_doubtful = [&](const std::string& group, const core::GuestGroups::ByName& all) {
    const auto named = sight.loop.member().guest_called(group);
    const auto found = all.find(group);
    return named && named->entry.guest != guest &&
           (found == all.end() || std::ranges::all_of(found->second, [&](const Grouped& one) {
              return one.guest == guest;
            }));
  };
  const auto text = [](const std::string& option, const std::string& group) {
    return option + " names a group, not a guest, and no other guest is in group " + group +
           "; give " + group + " the same option, " + option + " " + group;
  };
  for (const auto& group : rules.apart)
    if (is_doubtful(group, groups.apart())) return text("--apart", group);
  return is_doubtful(rules.together, groups.together()) ? text("--together", rules.together) : "";
}

}  // namespace wardom::daemon
