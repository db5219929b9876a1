// `wardomctl top`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_top_command(CLI::App& app, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
