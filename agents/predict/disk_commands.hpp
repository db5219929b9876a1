// The commands about the disk model.
#pragma once

#include <CLI/CLI.hpp>

#include "agents/predict/command.hpp"

namespace wardom::predict {

Command add_score_disks_command(CLI::App& app);
Command add_train_command(CLI::App& app);
Command add_evaluate_command(CLI::App& app);

}  // namespace wardom::predict
