#include "agents/predict/command_inputs.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <set>
#include <system_error>
#include <utility>

#include "agents/predict/command.hpp"
#include "agents/predict/drive_table.hpp"
#include "agents/predict/site_drives.hpp"
#include "agents/predict/table_input.hpp"
#include "libha/base/input/text.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/health/model/model_choice.hpp"
#include "libha/features/health/store/drives.hpp"

namespace wardom::predict {
namespace {

Result<std::set<std::filesystem::path>> history_files(const std::vector<std::string>& paths) {
  namespace fs = std::filesystem;
  std::set<fs::path> files;
  for (const auto& path : paths) {
    std::error_code error;
    if (!fs::is_directory(path, error)) {
      files.insert(path);
      continue;
    }
    for (fs::directory_iterator at(path, error), end; at != end; at.increment(error))
      if (at->path().extension() == ".db") files.insert(at->path());
    if (error)
      return failure(input::printable(path) + ": " + error.message() + "; check its permissions");
  }
  return files;
}

}  // namespace

CLI::Option* DriveSource::add_options(CLI::App& command) {
  auto* file = command.add_option("FILE", table, "Histories in CSV, also .xz; - is standard input");
  return command
      .add_option("--history", histories,
                  "History files of wardom-health, one a host, or folders of them (*.db)")
      ->type_name("DB")
      ->excludes(file);
}

Result<std::vector<DriveHistory>> DriveSource::read() const {
  if (histories.empty()) {
    if (table.empty() && ::isatty(STDIN_FILENO) == 1)
      return failure("no drives are given; name a CSV file of histories, or use --history DB");
    const auto text = read_table_text(table.empty() ? "-" : table);
    if (!text) return text.error();
    return parse_histories(text.value());
  }
  std::vector<health_store::Drive> recorded;
  const auto files = history_files(histories);
  if (!files) return files.error();
  for (const auto& path : files.value()) {
    auto drives = health_store::read_drives(path);
    if (!drives) return drives.error();
    std::ranges::for_each(drives.value(), thin_readings);
    std::ranges::move(drives.value(), std::back_inserter(recorded));
  }
  return site_histories(std::move(recorded));
}

void add_model_option(CLI::App& command, std::string& path) {
  command
      .add_option("--model", path,
                  "A model file, or \"shipped\". Default: the site's if there is one, else the "
                  "shipped one")
      ->type_name("MODEL");
}

Result<NamedModel> chosen_model(const std::string& path) {
  if (path == "shipped") return NamedModel{path, health_model::shipped_model()};
  if (path.empty()) {
    const health_model::ModelChoice choice;
    if (!choice.problem().empty()) tell(choice.problem());
    return NamedModel{choice.origin(), choice.file()};
  }
  auto file = health_model::read_model(path);
  if (!file) return file.error();
  return NamedModel{path, std::move(file).value()};
}

int print_result(const std::string& text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0)
    return kDone;
  return fail(kFailed, std::string("standard output cannot be written: ") + std::strerror(errno));
}

}  // namespace wardom::predict
