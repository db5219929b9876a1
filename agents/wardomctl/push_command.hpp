// `wardomctl config push`, and the hidden `config push-step` that it runs on each host.
#pragma once

#include <CLI/CLI.hpp>

namespace wardom::ctl {

void add_push_commands(CLI::App& config, int& exit_code);

}  // namespace wardom::ctl
