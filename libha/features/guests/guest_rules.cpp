#include "libha/features/guests/guest_rules.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <boost/outcome/try.hpp>
#include <set>

#include "libha/base/json/fields.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/filters.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/migration/migration_settings.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

constexpr std::int64_t kMaxPriority = 1000;

using core::has;

// none: the request says nothing of it.
Result<std::optional<std::vector<std::string>>> words_of(const json::object& request,
                                                         const char* key, std::size_t most) {
  const auto* list = request.if_contains(key);
  if (list == nullptr || list->is_null()) return std::optional<std::vector<std::string>>();
  std::vector<std::string> words;
  if (!list->is_array()) return failure(std::string(key) + " is a list of names");
  for (const auto& one : list->get_array()) {
    const std::string word(one.is_string() ? std::string_view(one.get_string()) : "");
    if (!is_name(word, true))
      return failure(std::string(key) + " has \"" + word +
                     "\"; give names of 1 to 64 of A-Z a-z 0-9 . -, with a letter or digit first");
    if (!has(words, word)) words.push_back(word);
  }
  if (words.size() > most)
    return failure(std::string(key) + " has more than " + std::to_string(most) + " names");
  return std::optional(std::move(words));
}

Result<void> change_words(const json::object& request, const char* key,
                          std::vector<std::string>& target) {
  BOOST_OUTCOME_TRY(auto words, words_of(request, key, kMaxRuleWords));
  if (words) target = std::move(*words);
  return success();
}

Result<void> change_hosts(const Sight& sight, const json::object& request, const char* key,
                          std::vector<HostId>& target) {
  BOOST_OUTCOME_TRY(auto words, words_of(request, key, kMaxDomainHosts));
  if (!words) return success();
  target.clear();
  for (const auto& name : *words) {
    const auto* host = sight.config.find_host(name);
    if (host == nullptr || host->domain != sight.self.domain)
      return failure(std::string(key) + " names " + name +
                     ", and no host of this domain is called so; `wardomctl host list`");
    target.push_back(host->id);
  }
  return success();
}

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

// What becomes of it, and how soon.
Result<void> change_standing(const json::object& request, GuestWishes& wishes) {
  if (const auto* value = request.if_contains("priority"); value != nullptr && !value->is_null()) {
    const auto* number = value->if_int64();
    if (number == nullptr || *number < -kMaxPriority || *number > kMaxPriority)
      return failure("priority is a number from -1000 to 1000");
    wishes.priority = static_cast<std::int32_t>(*number);
  }
  if (const auto* word = request.if_contains("isolation"); word != nullptr && !word->is_null()) {
    const auto response = text_of(request, "isolation");
    wishes.isolation = core::isolation_response(response);
    if (!wishes.isolation && response != "default")
      return failure("isolation is leave, shutdown, kill or default");
  }
  for (auto kind : core::kFailureKinds) {
    const auto word = text_of(request, core::key_of(kind));
    if (word.empty()) continue;
    auto& response = wishes.on_failure[static_cast<std::size_t>(kind)];
    response = core::failure_response(kind, word);
    if (response || word == "default") continue;
    std::string words;
    for (const auto& one : core::failure_words(kind)) words += one + ", ";
    return failure(std::string(core::key_of(kind)) + " is one of " + words + "default");
  }
  return success();
}

Result<void> change_pinned(const json::object& request, Level level, GuestWishes& wishes) {
  const auto* pinned = request.if_contains("pinned");
  if (pinned == nullptr || pinned->is_null()) return success();
  if (!pinned->is_bool()) return failure("pinned is true or false");
  if (level < kSecondLevel)
    return failure(
        "pinning needs format level 2, to which the domain rises once all hosts run this release; "
        "until then nothing is balanced");
  wishes.pinned = pinned->get_bool();
  return success();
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

Result<void> change_up_when(const json::object& request, GuestWishes& wishes) {
  const auto word = text_of(request, "up_when");
  if (word.empty()) return success();
  const auto when = parse_up_when(word);
  if (!when)
    return failure("up_when is started, agent, a time such as 30s, or tcp:ADDRESS:PORT, with an "
                   "IP address");
  wishes.up_when = *when;
  return success();
}

// "none" stands for no name.
Result<void> change_name(const json::object& request, const char* key, std::string& target) {
  const auto word = text_of(request, key);
  if (word.empty()) return success();
  if (!is_name(word, true))
    return failure(std::string(key) + " is \"" + word +
                   "\"; give none, or 1 to 64 of A-Z a-z 0-9 " +
                   ". -, with a letter or digit first");
  target = word == "none" ? "" : word;
  return success();
}

Result<void> change_hang_rule(const json::object& request, HangRule& rule) {
  if (const auto word = text_of(request, "alive_when"); !word.empty()) {
    const auto when = word == "none" ? UpWhen{} : parse_up_when(word);
    if (word != "none" && (!when || (when->sign != UpSign::agent && when->sign != UpSign::port)))
      return failure("alive_when is none, agent, or tcp:ADDRESS:PORT, with an IP address");
    rule.alive_when = when.value_or(UpWhen{});
  }
  if (const auto word = text_of(request, "on_hang"); !word.empty()) {
    const auto response = core::failure_response(Failure::crash, word);
    if (!response) return failure("on_hang is restart, elsewhere or leave");
    rule.response = *response;
  }
  return success();
}

Result<void> change_placement(const Sight& sight, const std::string& guest, GuestRules& rules,
                              const json::object& request) {
  BOOST_OUTCOME_TRY(change_hosts(sight, request, "prefer", rules.prefer));
  BOOST_OUTCOME_TRY(change_hosts(sight, request, "avoid", rules.avoid));
  BOOST_OUTCOME_TRY(change_words(request, "apart", rules.apart));
  BOOST_OUTCOME_TRY(change_words(request, "labels", rules.labels));
  BOOST_OUTCOME_TRY(change_name(request, "apart_by", rules.apart_by));
  BOOST_OUTCOME_TRY(change_name(request, "together", rules.together));
  if (const auto* soft = request.if_contains("soft"); soft != nullptr && !soft->is_null()) {
    if (!soft->is_bool()) return failure("soft is true or false");
    rules.apart_soft = soft->get_bool();
  }
  if (const auto fault = contradiction(sight, rules); !fault.empty())
    return failure(guest + " " + fault);
  return success();
}

Result<void> change_order(const Sight& sight, const std::string& guest, GuestWishes& wishes,
                          const json::object& request) {
  const auto* list = request.if_contains("after");
  if (list == nullptr || list->is_null()) return success();
  if (!list->is_array()) return failure("after is a list of guests");
  if (list->get_array().size() > kMaxAfter)
    return failure("after has more than " + std::to_string(kMaxAfter) + " guests");
  const auto& member = sight.loop.member();
  const auto itself = member.guest_called(guest);
  wishes.after.clear();
  for (const auto& one : list->get_array()) {
    const std::string name(one.is_string() ? std::string_view(one.get_string()) : "");
    const auto before = member.guest_called(name);
    if (!before)
      return failure("after names " + name + ", and no protected guest is called so; `wardomctl "
                     "guest list`");
    if (auto more = ambiguity(sight, name, recorded_as(sight, name)); !more.empty())
      return failure("after: " + more);
    const auto id = before->entry.guest;
    if (name == guest || (itself && itself->entry.guest == id))
      return failure("after names the guest itself");
    if (itself)
      if (const auto way = circle(member, itself->entry.guest, id); !way.empty()) {
        std::string text = itself->entry.name;
        for (const auto& next : way) text += " after " + next;
        return failure("after names " + name + ", and they would wait for each other: " + text);
      }
    if (!has(wishes.after, id)) wishes.after.push_back(id);
  }
  return success();
}

}  // namespace

std::string to_text(const UpWhen& when) {
  switch (when.sign) {
    case UpSign::started: return "started";
    case UpSign::lasts: return std::to_string(when.number) + "s";
    case UpSign::agent: return "agent";
    case UpSign::port: {
      const bool v6 = when.address.find(':') != std::string::npos;
      return "tcp:" + (v6 ? "[" + when.address + "]" : when.address) + ":" +
             std::to_string(when.number);
    }
  }
  return "?";
}

std::optional<UpWhen> parse_up_when(std::string_view text) {
  constexpr std::string_view kTcp = "tcp:";
  constexpr std::chrono::hours kMost{1};
  if (text == "started") return UpWhen{};
  if (text == "agent") return UpWhen{UpSign::agent, 0, {}};
  if (text.starts_with(kTcp)) {
    const auto at = parse_host_port(text.substr(kTcp.size()));
    const auto address = at ? canonical_address(at->host) : std::nullopt;
    if (!address || !at->port || *at->port == 0) return std::nullopt;
    return UpWhen{UpSign::port, *at->port, *address};
  }
  const auto time = parse_duration(text);
  if (!time || *time > kMost || *time < std::chrono::seconds{1}) return std::nullopt;
  return UpWhen{UpSign::lasts, static_cast<std::uint16_t>(whole_ms(*time) / 1000), {}};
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

std::string alive_when_text(const HangRule& rule) {
  return rule.watches() ? to_text(rule.alive_when) : "none";
}

Result<GuestWishes> changed_own_wishes(const Sight& sight, const std::string& guest,
                                       GuestWishes wishes, const json::object& request) {
  BOOST_OUTCOME_TRY(change_standing(request, wishes));
  BOOST_OUTCOME_TRY(change_placement(sight, guest, wishes.rules, request));
  BOOST_OUTCOME_TRY(change_up_when(request, wishes));
  BOOST_OUTCOME_TRY(change_migration(request, sight.loop.member().level(), wishes.migration));
  BOOST_OUTCOME_TRY(change_pinned(request, sight.loop.member().level(), wishes));
  BOOST_OUTCOME_TRY(change_hang_rule(request, wishes.hang));
  const auto* fence = request.if_contains("storage_fence");
  if (fence != nullptr && !fence->is_null()) {
    if (!fence->is_bool()) return failure("storage_fence is true or false");
    wishes.storage_fence = fence->get_bool();
  }
  const auto& rules = wishes.rules;
  if (sight.loop.member().level() < kThirdLevel &&
      (rules.apart_soft || !rules.apart_by.empty() || !rules.together.empty() ||
       wishes.hang != HangRule{} || !wishes.storage_fence))
    return failure(
        "together, soft, apart_by, alive_when, on_hang and storage_fence need format level 3, to "
        "which the domain rises once all hosts run this release");
  return wishes;
}

Result<GuestWishes> changed_wishes(const Sight& sight, const std::string& guest, GuestWishes wishes,
                                   const json::object& request) {
  BOOST_OUTCOME_TRY(auto changed, changed_own_wishes(sight, guest, std::move(wishes), request));
  if (const auto fault = group_fault(sight, guest, changed.rules); !fault.empty())
    return failure(guest + " " + fault);
  BOOST_OUTCOME_TRY(change_order(sight, guest, changed, request));
  return changed;
}

std::bitset<core::GuestChange::kParts> named_parts(const json::object& request, Level level) {
  using core::GuestChange;
  std::bitset<GuestChange::kParts> named;
  const auto look = [&](std::size_t part, const char* key) {
    const auto* value = request.if_contains(key);
    const bool empty = value == nullptr || value->is_null() ||
                       (value->is_string() && value->get_string().empty());
    if (!empty) named.set(part);
  };
  look(GuestChange::kPriority, "priority");
  look(GuestChange::kIsolation, "isolation");
  for (auto kind : core::kFailureKinds)
    look(GuestChange::kOnFailure + static_cast<std::size_t>(kind), core::key_of(kind));
  look(GuestChange::kPrefer, "prefer");
  look(GuestChange::kAvoid, "avoid");
  look(GuestChange::kApart, "apart");
  look(GuestChange::kLabels, "labels");
  look(GuestChange::kAfter, "after");
  look(GuestChange::kUpWhen, "up_when");
  look(GuestChange::kMaxPause, "max_pause");
  look(GuestChange::kPostCopy, "post_copy");
  look(GuestChange::kPinned, "pinned");
  if (level < kThirdLevel) return named;  // where they have their defaults anyway
  look(GuestChange::kApartSoft, "soft");
  look(GuestChange::kApartBy, "apart_by");
  look(GuestChange::kTogether, "together");
  look(GuestChange::kAliveWhen, "alive_when");
  look(GuestChange::kOnHang, "on_hang");
  look(GuestChange::kStorageFence, "storage_fence");
  return named;
}

json::object rules_object(const Names& names, const GuestRules& rules) {
  const auto hosts = [&](const std::vector<HostId>& ids) {
    json::array list;
    for (const HostId host : ids) list.push_back(names.host(host));
    return list;
  };
  return {{"prefer", hosts(rules.prefer)},
          {"avoid", hosts(rules.avoid)},
          {"apart", json::value_from(rules.apart)},
          {"soft", rules.apart_soft},
          {"apart_by", rules.apart_by.empty() ? json::value() : json::value(rules.apart_by)},
          {"together", rules.together.empty() ? json::value() : json::value(rules.together)},
          {"labels", json::value_from(rules.labels)}};
}

}  // namespace wardom::daemon
