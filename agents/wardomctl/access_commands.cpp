#include "agents/wardomctl/access_commands.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <iostream>
#include <memory>
#include <string_view>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/api/access.hpp"

namespace wardom::ctl {
namespace {

struct RootCommand {
  std::string_view words;  // its first ones
  const char* why;
  bool by_permissions{false};  // it works for whoever may open its files
};

constexpr const char* kWritesDevice = "it writes to a device or file that it is given";
// Commands that do not go through wardomd alone.
constexpr auto kRootCommands = std::to_array<RootCommand>({
    {"config push", "it reads /etc/wardom and restarts services on all hosts"},
    {"host confirm-outlets", "it adds to wardom.toml", true},
    {"host measure-watchdog", "it opens the watchdog, which resets this host"},
    {"host test-outlets", "it reads the secrets of the power devices, and switches them"},
    {"migration tls-setup", "it makes private keys and installs them on all hosts"},
    {"quorum", "it reads and changes corosync.conf"},
    {"setup", "it writes /etc/wardom and starts services on all hosts"},
    {"volume dump", "it prints guests' XML with its secrets", true},
    {"volume format", kWritesDevice, true},
    {"volume move", kWritesDevice, true},
    {"volume profile", "it changes the times on which every proof rests", true},
    {"volume repair", kWritesDevice, true},
    {"volume restore", kWritesDevice, true},
});

std::string print_whoami(const api::Identity& caller, const Paint& /*paint*/) {
  return printable(caller.user + " (uid " + std::to_string(caller.uid) + ") has " +
                   (caller.role == "none" ? "no role" : "the role " + caller.role) + " on " +
                   caller.host + ", domain " + caller.domain) +
         "; `wardomctl roles` says who may do what\n";
}

std::string print_roles(const api::RoleTable& table, const Paint& paint) {
  TextTable groups({"ROLE", "UNIX GROUPS"});
  const auto add = [&](const char* role, const std::vector<std::string>& names) {
    groups.add({{role}, {names.empty() ? "-" : printable(joined(names))}});
  };
  add("viewer", table.groups.viewer);
  add("operator", table.groups.operator_);
  add("admin", table.groups.admin);
  TextTable commands({"REQUEST", "LEAST ROLE", "CHANGES"});
  for (const auto* role : {"none", "viewer", "operator", "admin", "root"}) {
    for (const auto& row : table.commands)
      if (row.role == role)
        commands.add({{printable(row.name)}, {role}, {row.changes ? "yes" : "no"}});
    for (const auto& row : table.fields)
      if (row.role == role)
        commands.add({{"any change with " + printable(row.name)}, {role}, {"yes"}});
  }
  return groups.print(paint) + "\n" + commands.print(paint);
}

}  // namespace

void add_access_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto as_json = std::make_shared<bool>(false);
  const auto add = [&]<class Command>(Command /*type*/, const char* help, auto print) {
    auto* command = app.add_subcommand(std::string(Command::kName), help);
    add_json_flag<typename Command::Reply>(*command, *as_json);
    command->callback([&socket, &exit_code, as_json, print] {
      exit_code = show(call<Command>(socket, {}, kAskPatience), *as_json, print);
    });
  };
  add(api::WhoAmI{}, "The role that wardomd gives you", print_whoami);
  add(api::ListRoles{}, "Which Unix groups give which role, and which request needs it",
      print_roles);
}

std::string typed_command(const CLI::App& app) {
  std::string words;
  for (auto chosen = app.get_subcommands(); !chosen.empty();
       chosen = chosen.front()->get_subcommands())
    words += (words.empty() ? "" : " ") + chosen.front()->get_name();
  return words;
}

void explain_need_of_root(const CLI::App& app) {
  if (!doctor::is_user_of_host()) return;
  const auto words = typed_command(app);
  const bool was_denied = last_failure().find(std::strerror(EACCES)) != std::string::npos;
  for (const auto& command : kRootCommands)
    if (words.starts_with(command.words) && (was_denied || !command.by_permissions))
      std::cerr << "wardomctl: `" << words << "` needs root: " << command.why << "\n";
}

}  // namespace wardom::ctl
