// `wardomctl migration tls-setup`.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_tls_command(CLI::App& migration, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
