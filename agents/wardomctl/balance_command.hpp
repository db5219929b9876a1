// `wardomctl balance plan`, `apply` and `status`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_balance_commands(CLI::App& app, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
