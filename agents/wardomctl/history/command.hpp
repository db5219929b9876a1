// `wardomctl history`: what a host or guest has measured, and what has happened to it.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_history_command(CLI::App& app, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
