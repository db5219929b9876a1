#include "domain-split/write.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <limits>
#include <iterator>

#include "libha/base/proc/child.hpp"
#include "libha/base/proc/replace_file.hpp"

namespace wardom::split {
namespace {

namespace fs = std::filesystem;

std::string text_in(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

Result<void> write_files(const std::string& folder, const Files& files) {
  auto order = files;
  std::reverse(order.begin(), order.end());
  for (const auto& file : order) {
    const auto path = fs::path(folder) / file.name;
    std::error_code error;
    fs::create_directories(path.parent_path(), error);
    if (error) return failure(path.parent_path().native() + ": " + error.message());
    if (fs::exists(path, error) && text_in(path) == file.text) continue;
    if (auto written = proc::replace_file(path.native(), file.text, proc::Flush::all); !written)
      return failure(written.error().message);
    std::cout << "written: " << path.native() << "\n";
  }
  return success();
}

Result<void> show_changes(const std::string& folder, const Files& files) {
  for (const auto& file : files) {
    const auto path = (fs::path(folder) / file.name).native();
    const auto ran = proc::run_child(
        {"diff", "-uN", "--label", path, "--label", path + " (new)", "--", path, "-"},
        std::chrono::seconds{60}, file.text,
        {.max_output = std::numeric_limits<std::size_t>::max(), .separate_errors = true});
    if (ran.start_error != 0) return failure("diff cannot be run; install diffutils");
    if (!ran.code || *ran.code > 1)
      return failure("diff has failed for " + path + ": " + ran.errors);
    std::cout << ran.said;
  }
  return success();
}

}  // namespace wardom::split
