// A wardom.toml that hosts have already: from an earlier run of setup, or written by hand. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/options.hpp"

namespace wardom::setup {

// Its text, as UTF-8 with LF unless Wardom runs; empty: no host has one. Refuses files that differ,
// have faults or are another cluster's.
Outcome<std::string> existing_config(const Cluster& cluster);

// Refuses flags that say something else than that file. `settings`: those of --set.
Outcome<void> check_flags_agree(const Options& options, const std::vector<Setting>& settings,
                                const Cluster& cluster, const std::string& config_text);

// For --overwrite. Error: a host's file also has hosts that setup does not see.
Result<void> check_replaceable(const Cluster& cluster);

// That --overwrite replaces the file, or why it does not.
std::string overwrite_hint(const Cluster& cluster);

}  // namespace wardom::setup
