// The commands that work on whole hosts: `host update`, `add`, `remove` and `power`, and `domain
// shutdown`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_host_admin_commands(CLI::App& host, const std::string& socket, int& exit_code);
void add_shutdown_command(CLI::App& domain, int& exit_code);

}  // namespace wardom::ctl
