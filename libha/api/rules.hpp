// The rules of all guests as data. Those of one guest are an object of settings, with the keys and
// words of policy/guest_settings.hpp.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/guest_search.hpp"
#include "libha/api/words.hpp"

namespace wardom::api {

struct ExportedGuest {
  std::string name{};
  std::string uuid{};
  Manager manager{Manager::wardom};
  Wanted wanted{Wanted::stopped};
  bool has_owner{false};
  std::vector<std::string> waive{};
  boost::json::object rules{};  // those that are not at their default
};
BOOST_DESCRIBE_STRUCT(ExportedGuest, (), (name, uuid, manager, wanted, has_owner, waive, rules))

struct ExportedRules {
  std::string cluster{};
  std::string domain{};
  std::vector<ExportedGuest> guests{};  // by name
};
BOOST_DESCRIBE_STRUCT(ExportedRules, (), (cluster, domain, guests))
inline void json_keys(mapping::Keys<ExportedRules>& keys) {
  keys.may_lack().require(&ExportedRules::guests);
}
struct ExportRules : Command<NoArguments, ExportedRules> {
  static constexpr std::string_view kName = "guest-export";
};

struct GuestOfRule {
  std::string name{};
  std::optional<std::string> host{};  // none: it is off
  bool soft{false};                   // its own `apart` is
};
BOOST_DESCRIBE_STRUCT(GuestOfRule, (), (name, host, soft))
inline void json_keys(mapping::Keys<GuestOfRule>& keys) { keys.omit_default(&GuestOfRule::soft); }

struct PlacementRule {
  std::string kind{};  // as the option of `guest set`
  std::string name{};  // of the group; or the hosts, labels or guests
  bool soft{false};
  std::string apart_by{};
  std::vector<GuestOfRule> guests{};
  bool broken{false};
  std::string why{};
  std::string remark{};  // on one that is not broken, and does not simply hold
};
BOOST_DESCRIBE_STRUCT(PlacementRule, (), (kind, name, soft, apart_by, guests, broken, why, remark))
inline void json_keys(mapping::Keys<PlacementRule>& keys) {
  keys.null_if_default(&PlacementRule::apart_by, &PlacementRule::why)
      .omit_default(&PlacementRule::remark);
}
struct ListRules : Command<NoArguments, std::vector<PlacementRule>> {
  static constexpr std::string_view kName = "guest-rules";
};

struct WantedRules {
  std::string name{};
  std::string uuid{};           // if given, the guest goes by it
  boost::json::object rules{};  // a missing one means its default
};
BOOST_DESCRIBE_STRUCT(WantedRules, (), (name, uuid, rules))
inline void json_keys(mapping::Keys<WantedRules>& keys) { keys.omit_default(); }

struct RulesPlanRequest {
  std::vector<WantedRules> guests{};
  std::vector<NamedGuest> unprotected{};  // which they may name too
};
BOOST_DESCRIBE_STRUCT(RulesPlanRequest, (), (guests, unprotected))
inline void json_keys(mapping::Keys<RulesPlanRequest>& keys) { keys.omit_default(); }

struct RuleFault {
  std::size_t index{0};  // into the request's guests
  std::string key{};
  std::string what{};
};
BOOST_DESCRIBE_STRUCT(RuleFault, (), (index, key, what))

struct PlannedRules {
  std::string name{};
  std::string uuid{};
  bool protected_{false};
  boost::json::object before{};  // with every key
  boost::json::object after{};
};
BOOST_DESCRIBE_STRUCT(PlannedRules, (), (name, uuid, protected_, before, after))

struct RulesPlan {
  std::vector<RuleFault> faults{};
  std::optional<std::vector<PlannedRules>> guests{};  // without faults; in the request's order
};
BOOST_DESCRIBE_STRUCT(RulesPlan, (), (faults, guests))
inline void json_keys(mapping::Keys<RulesPlan>& keys) { keys.omit_default(); }
// Changes nothing.
struct PlanRules : Command<RulesPlanRequest, RulesPlan> {
  static constexpr std::string_view kName = "guest-plan";
};

using RulesCommands = std::tuple<ExportRules, ListRules, PlanRules>;

}  // namespace wardom::api
