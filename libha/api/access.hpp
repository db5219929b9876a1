// Who asks, and who may do what. A role is the word of a control::Role.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/api/command.hpp"

namespace wardom::api {

struct Identity {
  std::uint32_t uid{0};
  std::string user{};
  std::string role{};
  std::string host{};
  std::string domain{};
  std::vector<std::string> may{};  // commands
};
BOOST_DESCRIBE_STRUCT(Identity, (), (uid, user, role, host, domain, may))
struct WhoAmI : Command<NoArguments, Identity> {
  static constexpr std::string_view kName = "whoami";
};

// Unix groups.
struct RoleGroups {
  std::vector<std::string> viewer{};
  std::vector<std::string> operator_{};
  std::vector<std::string> admin{};
};
BOOST_DESCRIBE_STRUCT(RoleGroups, (), (viewer, operator_, admin))
struct LeastRole {
  std::string name{};
  std::string role{};
};
BOOST_DESCRIBE_STRUCT(LeastRole, (), (name, role))
struct RoleOfCommand : LeastRole {
  bool changes{false};
};
BOOST_DESCRIBE_STRUCT(RoleOfCommand, (LeastRole), (changes))
struct RoleTable {
  RoleGroups groups{};
  std::vector<RoleOfCommand> commands{};
  std::vector<LeastRole> fields{};  // keys that need more than their command does
};
BOOST_DESCRIBE_STRUCT(RoleTable, (), (groups, commands, fields))
struct ListRoles : Command<NoArguments, RoleTable> {
  static constexpr std::string_view kName = "roles";
};

using AccessCommands = std::tuple<WhoAmI, ListRoles>;

}  // namespace wardom::api
