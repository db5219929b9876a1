// `wardomctl whoami` and `roles`, and what a user who is not root is told about other commands.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_access_commands(CLI::App& app, const std::string& socket, int& exit_code);

// This is a configured host, and the user is not root: its secrets and devices are out of reach.
bool is_locked_out();

// After a command has failed: if it is one that needs root and this is not root, says why.
void explain_need_of_root(const CLI::App& app);

}  // namespace wardom::ctl
