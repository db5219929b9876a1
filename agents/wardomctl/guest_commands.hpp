// `wardomctl guest`: each command asks the local wardomd, which finds the guest's host.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace wardom::ctl {

void add_guest_commands(CLI::App& app, const std::string& socket, int& exit_code);

}  // namespace wardom::ctl
