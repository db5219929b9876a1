// The drives and the model that a command line names.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "agents/predict/drive_history.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::predict {

struct DriveSource {
  std::string table{};
  std::vector<std::string> histories{};

  // Returns the option --history.
  CLI::Option* add_options(CLI::App& command);
  Result<std::vector<DriveHistory>> read() const;
};

struct NamedModel {
  std::string name{};  // "shipped", or a path
  health_model::ModelFile file{};
};

void add_model_option(CLI::App& command, std::string& path);
// `path` is empty: the one that wardom-health uses on this host.
Result<NamedModel> chosen_model(const std::string& path);

// Writes to standard output. Returns the exit code.
int print_result(const std::string& text);

}  // namespace wardom::predict
