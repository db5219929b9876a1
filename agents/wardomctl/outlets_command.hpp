// `wardomctl host test-outlets` and `confirm-outlets`: confirm that outlets feed the host that
// wardom.toml says, and record that in this host's copy of the file.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_outlet_commands(CLI::App& host, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
