// `wardomctl setup`, and the hidden `setup-host` that it runs on each host.
#pragma once

#include <CLI/CLI.hpp>

namespace wardom::ctl {

void add_setup_commands(CLI::App& app, int& exit_code);

}  // namespace wardom::ctl
