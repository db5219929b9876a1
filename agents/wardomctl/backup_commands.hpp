// `wardomctl config backup`, `config restore` and `config show`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_backup_commands(CLI::App& config, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
