// `wardomctl audit` and `wardomctl audit verify`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_audit_commands(CLI::App& app, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
