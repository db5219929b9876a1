#include "libha/api/roles.hpp"

#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/commands.hpp"
#include "libha/api/request_fields.hpp"
#include "libha/text/join.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::Role;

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

}  // namespace

std::optional<json::value> role_refusal(const Config::Access& access, const control::Caller& caller,
                                        const json::object& request) {
  const auto* command = find_command(text_of(request, "do"));
  if (command == nullptr || caller.role >= command->role) return std::nullopt;
  return refuse_role(access, caller, std::string(command->name), command->role);
}

json::value role_table(const Config::Access& access) {
  json::array rows;
  for (const auto& command : commands())
    rows.push_back(json::object{{"name", command.name},
                                {"role", to_text(command.role)},
                                {"changes", command.effect == Effect::changes}});
  return json::object{{"groups", json::object{{"viewer", json::value_from(access.viewers)},
                                              {"operator", json::value_from(access.operators)},
                                              {"admin", json::value_from(access.admins)}}},
                      {"commands", std::move(rows)}};
}

}  // namespace wardom::daemon
