// `wardomctl whoami` and `roles`, and what a user who is not root is told about other commands.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_access_commands(CLI::App& app, const std::string& socket, int& exit_code);

// The subcommands that were given: "volume show".
std::string typed_command(const CLI::App& app);

// After a command has failed: if it has failed because this is not root, says why it needs root.
void explain_need_of_root(const CLI::App& app);

}  // namespace wardom::ctl
