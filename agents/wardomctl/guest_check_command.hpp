// `wardomctl guest check`: what `protect` would say, changing nothing.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "libha/api/guest_commands.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

void add_guest_check(CLI::App& guest, const std::string& socket, int& exit_code);

std::string print_remarks(const std::vector<api::CheckFinding>& remarks, const Paint& paint);

}  // namespace wardom::ctl
