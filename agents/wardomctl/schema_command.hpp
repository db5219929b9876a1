// `wardomctl schema`
#pragma once

#include <CLI/CLI.hpp>

namespace wardom::ctl {

void add_schema_command(CLI::App& app, int& exit_code);

}  // namespace wardom::ctl
