#include "libha/features/access/roles.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/base/json/fields.hpp"
#include "libha/base/text/join.hpp"
#include "libha/control/user_access.hpp"
#include "libha/features/access/redaction.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::Role;

// Fields of changing commands that need more than their command does.
struct GuardedField {
  std::string_view name;
  Role role;
  bool counts_if_empty;
};

constexpr auto kGuardedFields = std::to_array<GuardedField>({
    // A migration to any URI gives the guest's memory away, and a URI can name a program to run.
    {"overrides", Role::root, true},
    {"to_node", Role::root, true},  // Pacemaker's agent
    // As confirm-dead, they put a person's word in the place of a check that protects data.
    {"waive", Role::admin, false},
    {"disks_on", Role::admin, false},
});

bool is_given(const GuardedField& field, const json::object& request) {
  const auto* value = request.if_contains(field.name);
  if (value == nullptr) return false;
  const bool empty = value->is_null() || *value == "" || *value == json::array();
  return field.counts_if_empty || !empty;
}

std::string role_needed(const Config::Access& access, Role role) {
  if (role == Role::root) return "root";
  const auto& groups = role == Role::admin       ? access.admins
                       : role == Role::operator_ ? access.operators
                                                 : access.viewers;
  const auto text = "the role " + std::string(to_text(role));
  if (groups.empty()) return text + ", which [access] in wardom.toml gives to no Unix group";
  return text + " (Unix group " + joined(groups, " or ") + ")";
}

json::value refuse_role(const Config::Access& access, const control::Caller& caller,
                        const std::string& what, Role needed) {
  const auto has = caller.role == Role::none ? std::string("no role")
                                             : "the role " + std::string(to_text(caller.role));
  const auto* remedy =
      needed == Role::root ? "run it as root" : "a new membership counts from the next login";
  return control::reply_refused(control::Refused::role,
                                what + " needs " + role_needed(access, needed) + ", and " +
                                    caller.user + " has " + has + "; " + remedy);
}

// With the command that wardomctl says it was given, where that has another name. Any client can
// write that field, so only what looks like a command is repeated.
std::string shown_name(std::string_view name, const json::object& request) {
  constexpr std::size_t kLongestCommand = 40;
  const auto typed = text_of(request, "typed");
  const bool plain = !typed.empty() && typed.size() <= kLongestCommand &&
                     typed.find_first_not_of("abcdefghijklmnopqrstuvwxyz- ") == std::string::npos;
  const bool same = std::ranges::equal(
      typed, name, [](char word, char named) { return (word == ' ' ? '-' : word) == named; });
  if (!plain || same) return std::string(name);
  return "`wardomctl " + typed + "` is refused: its request " + std::string(name);
}

// Commands that change nothing, and may ask every host of the domain.
constexpr auto kGatheringCommands =
    std::to_array<std::string_view>({"history", "balance-status", "guest-list-unprotected",
                                     "guest-check", "migration-list", "migration-show"});

control::JobNeeds needs_of(const Command& command, const json::object& request) {
  constexpr std::int64_t kLongList = 100;
  constexpr std::size_t kGatheringAtOnce = 16;
  if (command.name == "whatif") return {.pool = "whatif", .pool_size = 1};
  if (command.name == "migration-list" && count_of(request, "last").value_or(0) > kLongList)
    return {.ring = true, .pool = "long list", .pool_size = 1};
  if (std::ranges::count(kGatheringCommands, command.name) > 0)
    return {.ring = true, .pool = "gathering", .pool_size = kGatheringAtOnce};
  // Of the changes, only this one asks all hosts for each of many guests.
  if (command.name == "guest-protect") return {.changes = true, .ring = true};
  return {.changes = command.effect == Effect::changes,
          .ring = command.name == "health" && !text_of(request, "host").empty()};
}

control::RequestTerms terms_of(const Config::Access& access, const control::Caller& caller,
                               const json::object& request) {
  control::RequestTerms terms;
  terms.refusal = role_refusal(access, caller, request);
  const auto* command = find_command(text_of(request, "do"));
  if (command == nullptr) return terms;
  if (command->role >= Role::operator_) {
    terms.may_wait = true;
    terms.at_once = control::UserLimits{}.user.connections;
  }
  terms.needs = needs_of(*command, request);
  terms.needs.may_use_reserve = command->role >= Role::admin;
  if (terms.needs.ring && !terms.needs.changes) terms.at_once = 2;
  // Each keeps a processor or the storage busy for a while.
  if (command->name == "balance-plan" || command->name == "audit-verify" ||
      command->name == "whatif" || command->name == "guest-export" ||
      command->name == "guest-plan" || command->name.starts_with("volume-")) {
    terms.at_once = 1;
    terms.surcharge = std::chrono::milliseconds{50};
  }
  return terms;
}

}  // namespace

std::optional<json::value> role_refusal(const Config::Access& access, const control::Caller& caller,
                                        const json::object& request) {
  const auto* command = find_command(text_of(request, "do"));
  if (command == nullptr) return std::nullopt;
  if (caller.role < command->role)
    return refuse_role(access, caller, shown_name(command->name, request), command->role);
  if (command->effect != Effect::changes) return std::nullopt;
  for (const auto& field : kGuardedFields)
    if (caller.role < field.role && is_given(field, request))
      return refuse_role(access, caller,
                         shown_name(command->name, request) + " with " + std::string(field.name),
                         field.role);
  return std::nullopt;
}

json::value role_table(const Config::Access& access) {
  json::array rows;
  for (const auto& command : commands())
    rows.push_back(json::object{{"name", command.name},
                                {"role", to_text(command.role)},
                                {"changes", command.effect == Effect::changes}});
  json::array fields;
  for (const auto& field : kGuardedFields)
    fields.push_back(json::object{{"name", field.name}, {"role", to_text(field.role)}});
  return json::object{{"groups", json::object{{"viewer", json::value_from(access.viewers)},
                                              {"operator", json::value_from(access.operators)},
                                              {"admin", json::value_from(access.admins)}}},
                      {"commands", std::move(rows)},
                      {"fields", std::move(fields)}};
}

std::shared_ptr<const control::UserAccess> user_access(const Config::Access& access,
                                                       const CommandWatch& watch) {
  auto users = std::make_shared<control::UserAccess>();
  for (const auto& group : access.viewers) users->groups.emplace_back(group, Role::viewer);
  for (const auto& group : access.operators) users->groups.emplace_back(group, Role::operator_);
  for (const auto& group : access.admins) users->groups.emplace_back(group, Role::admin);
  users->terms = [access](const control::Caller& caller, const json::object& request) {
    return terms_of(access, caller, request);
  };
  users->redact = redact_reply;
  users->on_refusal = [&watch](const control::Refusal& refusal) {
    if (watch.on_refusal) watch.on_refusal(refusal);
  };
  return users;
}

}  // namespace wardom::daemon
