// `wardomctl guest migrate`, and `wardomctl migration list`, `show` and `cancel`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_guest_migrate(CLI::App& guest, const std::string& socket, int& exit_code);
// `migration`: the command below which they stand.
void add_migration_commands(CLI::App& migration, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
