// `wardomctl explain [ID]`: what the catalogue says of a problem. It needs no daemon.
#pragma once

#include <CLI/CLI.hpp>

namespace wardom::ctl {

void add_explain_command(CLI::App& app, int& exit_code);

}  // namespace wardom::ctl
