// Migrations as wardomd tells of them, as text for people. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libha/api/migrations.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// "queued: n2 takes two at a time", or "43%, 118 MiB/s, pass 2, 12 s left".
std::string progress_text(const api::Migration& migration);
// One line with a bar, of fewer than `columns` characters.
std::string progress_line(const api::Migration& migration, std::size_t columns);
// "pre-copy in 1.24 s, paused for 48 ms, 132 MiB in 3 passes, encrypted"; empty: nothing is known.
std::string migration_summary(const history::MigrationRecord& migration);

TextCell migration_state_cell(history::MigrationState state);
// A line for each host.
std::string silent_hosts_text(const std::vector<api::SilentHost>& silent, const Paint& paint);

std::string print_migration(const api::MigrationDetails& details, const Paint& paint);
std::string print_migrations(const api::MigrationList& list, const Paint& paint);

}  // namespace wardom::ctl
