// `wardomctl guest migrate`, and `wardomctl migration list`, `show` and `cancel`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "libha/api/migrations.hpp"

namespace wardom::ctl {

void add_guest_migrate(CLI::App& guest, const std::string& socket, int& exit_code);
// `migration`: the command below which they stand.
void add_migration_commands(CLI::App& migration, const std::string& socket, int& exit_code);

// What has become of a guest's migration. `to`: where the result names no host.
std::string print_migrated(const std::string& guest, const std::string& to,
                           const api::MigrateReply& result);

}  // namespace wardom::ctl
