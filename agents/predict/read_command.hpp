// `wardom-predict read`: judges saved output of a drive, a BMC or the kernel.
#pragma once

#include <CLI/CLI.hpp>

#include "agents/predict/command.hpp"

namespace wardom::predict {

Command add_read_command(CLI::App& app);

}  // namespace wardom::predict
