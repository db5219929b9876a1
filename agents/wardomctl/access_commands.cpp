#include "agents/wardomctl/access_commands.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cerrno>
#include <iostream>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/config/config.hpp"

namespace wardom::ctl {
namespace {

namespace json = boost::json;

constexpr const char* kWritesDevice = "it writes to a device or file that it is given";
// Commands that do not go through wardomd alone, by their first words.
constexpr auto kRootCommands = std::to_array<std::pair<std::string_view, const char*>>({
    {"config check", "without a FILE of your own, it reads /etc/wardom and the secrets there"},
    {"config push", "it reads /etc/wardom and restarts services on all hosts"},
    {"doctor", "it reads /etc/wardom, and probes the state volume, the BMCs and libvirt"},
    {"host confirm-outlets", "it adds to wardom.toml"},
    {"host measure-watchdog", "it opens the watchdog, which resets this host"},
    {"host test-outlets", "it reads the secrets of the power devices, and switches them"},
    {"import", "it reads and changes Pacemaker's configuration"},
    {"migration tls-setup", "it makes private keys and installs them on all hosts"},
    {"quorum", "it reads and changes corosync.conf"},
    {"setup", "it writes /etc/wardom and starts services on all hosts"},
    {"volume dump", "it prints guests' XML with its secrets"},
    {"volume format", kWritesDevice},
    {"volume move", kWritesDevice},
    {"volume profile", "it changes the times on which every proof rests"},
    {"volume repair", kWritesDevice},
    {"volume restore", kWritesDevice},
});

std::string print_whoami(const json::value& caller, const Paint& /*paint*/) {
  const auto role = field_text(caller, "role");
  return field_text(caller, "user") + " (uid " + field_text(caller, "uid") + ") has " +
         (role == "none" ? "no role" : "the role " + role) + " on " + field_text(caller, "host") +
         ", domain " + field_text(caller, "domain") + "; `wardomctl roles` says who may do what\n";
}

std::string print_roles(const json::value& table, const Paint& paint) {
  TextTable groups({"ROLE", "UNIX GROUPS"});
  const auto* by_role = table.is_object() ? table.get_object().if_contains("groups") : nullptr;
  for (const auto* role : {"viewer", "operator", "admin"}) {
    std::vector<std::string> names;
    for (const auto& name : field_list(by_role == nullptr ? table : *by_role, role))
      if (name.is_string()) names.push_back(printable(name.get_string()));
    groups.add({{role}, {names.empty() ? "-" : joined(names)}});
  }
  TextTable commands({"REQUEST", "LEAST ROLE", "CHANGES"});
  for (const auto* role : {"none", "viewer", "operator", "admin", "root"}) {
    for (const auto& row : field_list(table, "commands"))
      if (field_text(row, "role") == role)
        commands.add({{field_text(row, "name")},
                      {role},
                      {field_text(row, "changes") == "true" ? "yes" : "no"}});
    for (const auto& row : field_list(table, "fields"))
      if (field_text(row, "role") == role)
        commands.add({{"any change with " + field_text(row, "name")}, {role}, {"yes"}});
  }
  return groups.print(paint) + "\n" + commands.print(paint);
}

}  // namespace

void add_access_commands(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto as_json = std::make_shared<bool>(false);
  const auto add = [&](const char* name, const char* help, const Printer& print) {
    auto* command = app.add_subcommand(name, help);
    add_json_flag(*command, *as_json);
    command->callback([&socket, &exit_code, as_json, name, print] {
      exit_code = show(socket, *as_json, {{"do", name}}, print);
    });
  };
  add("whoami", "The role that wardomd gives you", print_whoami);
  add("roles", "Which Unix groups give which role, and which request needs it", print_roles);
}

bool is_locked_out() {
  return ::geteuid() != 0 && (::access(kDefaultConfigFile, R_OK) == 0 || errno == EACCES);
}

void explain_need_of_root(const CLI::App& app) {
  if (!is_locked_out()) return;
  std::string words;
  for (auto chosen = app.get_subcommands(); !chosen.empty();
       chosen = chosen.front()->get_subcommands())
    words += (words.empty() ? "" : " ") + chosen.front()->get_name();
  for (const auto& [command, why] : kRootCommands)
    if (words.starts_with(command))
      std::cerr << "wardomctl: `" << words << "` needs root: " << why << "\n";
}

}  // namespace wardom::ctl
