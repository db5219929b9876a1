#include "libha/features/guests/rule_status.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/filters.hpp"
#include "libha/features/guests/guest_directory.hpp"
#include "libha/features/guests/guest_names.hpp"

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
  std::string remark{};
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

// Another group whose name differs only in case; empty: none.
std::string similar_group(const core::GuestGroups::ByName& all, const std::string& group) {
  for (const auto& [other, guests] : all)
    if (other != group && input::lower_case(other) == input::lower_case(group)) return other;
  return {};
}

// These two are never broken: they only steer the next start.
void add_preferences(const Sight& sight, std::vector<RuleStatus>& all) {
  const Names names(sight);
  const auto views = guests_by_name(sight);
  const GuestDirectory directory(views);
  for (const auto& view : views) {
    const auto& entry = view.entry;
    const Grouped guest{entry.guest, entry.name, view.owner,
                        kNoHost,     0,          entry.wanted == Wanted::running};
    if (const auto& hosts = entry.rules.prefer; !hosts.empty()) {
      all.push_back({"prefer", joined(names.host_names(hosts), ","), {guest}});
      if (is_settled(guest) && !core::has(hosts, guest.host))
        all.back().remark = "not met now, which is allowed";
    }
    std::vector<std::string> before;
    for (const GuestId id : entry.after)
      if (const auto name = directory.name_if_known(id)) before.push_back(*name);
    if (!before.empty()) all.push_back({"after", joined(before, ","), {guest}});
  }
}

void add_lone_group_problems(const core::GuestGroups& groups, const char* kind,
                             const core::GuestGroups::ByName& by_name,
                             std::vector<core::Problem>& list) {
  for (const auto& [group, guests] : by_name) {
    if (guests.size() != 1) continue;
    const auto& guest = guests.front();
    core::Problem problem{"rule-has-no-effect"_problem,
                          core::about_guest(guest.name),
                          {{"kind", kind}, {"group", group}}};
    const auto similar = similar_group(by_name, group);
    // Of two groups with one guest each, only one needs to change.
    if (!similar.empty() && (by_name.at(similar).size() > 1 || group < similar)) {
      auto renamed = &by_name == &groups.apart() ? guest.rules.apart : std::vector{group};
      std::ranges::replace(renamed, group, similar);
      problem.id = "rule-has-no-effect/spelling"_problem;
      problem.arguments.emplace_back("similar", similar);
      problem.arguments.emplace_back("groups", joined(renamed, ","));
    } else if (guest.name == group || !groups.has_guest_called(group)) {
      continue;
    }
    list.push_back(std::move(problem));
  }
}

// Whether some host could take the guest so that all its rules hold, also the soft ones.
bool can_mend(const Sight& sight, const Grouped& guest, std::vector<core::Candidate> hosts) {
  const auto& member = sight.loop.member();
  const auto view = member.guest_called(to_uuid(guest.guest));
  if (!view) return false;
  auto seeker = member.capacity().seeker(view->entry, view->entry);
  seeker.rules.apart_soft = false;
  const auto& together = member.capacity().groups().together();
  const auto group = together.find(guest.rules.together);
  const auto parts_it = [&](HostId host) {
    return group != together.end() && group->second.size() > 1 &&
           !std::ranges::contains(group->second, host, &Grouped::host);
  };
  std::erase_if(hosts, [&](const core::Candidate& one) {
    return one.host == guest.host || parts_it(one.host);
  });
  return core::place({seeker}, hosts, member.capacity().settings().policy).front().target !=
         kNoHost;
}

// The guest whose migration mends a broken rule; empty: none is found.
std::string find_mover(const Sight& sight, const RuleStatus& rule,
                       const std::vector<core::Candidate>& hosts) {
  constexpr std::size_t kMostTried = 4;
  const auto names = rule.mover.empty() ? rule.breakers : std::vector{rule.mover};
  for (std::size_t tried = 0; tried < std::min(names.size(), kMostTried); ++tried) {
    const auto& name = names[names.size() - 1 - tried];
    if (can_mend(sight, *std::ranges::find(rule.guests, name, &Grouped::name), hosts)) return name;
  }
  return {};
}

std::vector<RuleStatus> all_rules(const Sight& sight) {
  const auto& groups = sight.loop.member().capacity().groups();
  std::vector<RuleStatus> all;
  for (const auto& [group, guests] : groups.apart())
    all.push_back(apart_status(sight, group, guests));
  for (const auto& [group, guests] : groups.together())
    all.push_back(together_status(sight, group, guests));
  for (auto& rule : all)
    if (rule.guests.size() == 1) rule.remark = "no effect: no other guest is in this group";
  for (const auto& guest : groups.restricted()) add_restrictions(sight, guest, all);
  return all;
}

}  // namespace

api::ListRules::Reply rule_list(const Sight& sight) {
  const Names names(sight);
  api::ListRules::Reply list;
  auto rules = all_rules(sight);
  add_preferences(sight, rules);
  for (auto& rule : rules) {
    list.push_back({rule.kind,
                    rule.name,
                    rule.soft,
                    rule.by,
                    {},
                    !rule.breach.empty(),
                    rule.breach,
                    rule.remark});
    std::ranges::sort(rule.guests, {}, &Grouped::name);
    for (const auto& guest : rule.guests)
      list.back().guests.push_back({guest.name, names.host_name(guest.runs ? guest.host : kNoHost),
                                    list.back().kind == "apart" && guest.rules.apart_soft});
  }
  return list;
}

void add_rule_problems(const Sight& sight, std::vector<core::Problem>& list) {
  const auto& groups = sight.loop.member().capacity().groups();
  std::optional<std::vector<core::Candidate>> hosts;
  for (auto& rule : all_rules(sight)) {
    if (!rule.breach.empty()) {
      if (!hosts) hosts = sight.loop.member().capacity().candidates(sight.loop.now().at);
      const auto mover = find_mover(sight, rule, *hosts);
      list.push_back({mover.empty() ? "rule-broken/no-host"_problem : "rule-broken"_problem,
                      core::about_guests(std::move(rule.breakers)),
                      {{"kind", rule.kind},
                       {"name", rule.name},
                       {"breach", rule.breach},
                       {"mover", mover},
                       {"soft", core::Flag{rule.soft}}},
                      rule.soft});
    }
  }
  add_lone_group_problems(groups, "apart", groups.apart(), list);
  add_lone_group_problems(groups, "together", groups.together(), list);
}

std::vector<core::RuleConflict> broken_rules(const Sight& sight) {
  std::vector<core::RuleConflict> broken;
  for (auto& rule : all_rules(sight))
    if (!rule.breach.empty())
      broken.push_back({std::move(rule.breakers), "the rule `" + std::string(rule.kind) + " " +
                                                      rule.name + "` is broken: " + rule.breach});
  return broken;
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
  const auto doubt = [&](const std::string& option, const std::string& group,
                         const core::GuestGroups::ByName& all) {
    const auto similar = similar_group(all, group);
    if (!similar.empty() && std::ranges::any_of(all.at(similar), [&](const Grouped& one) {
          return one.guest != guest;
        }))
      return group + " and " + similar + " are different groups, since case counts";
    if (!is_doubtful(group, all)) return std::string();
    return option + " names a group, not a guest, and no other guest is in group " + group +
           "; give " + group + " the same option, " + option + " " + group;
  };
  for (const auto& group : rules.apart)
    if (auto text = doubt("--apart", group, groups.apart()); !text.empty()) return text;
  return doubt("--together", rules.together, groups.together());
}

}  // namespace wardom::daemon
