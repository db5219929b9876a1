#include "domain-split/write.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>

#include "libha/base/proc/replace_file.hpp"

namespace wardom::split {
namespace {

namespace fs = std::filesystem;

std::string text_in(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

// One word for a shell.
std::string in_shell(const std::string& text) {
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? "'\\''" : std::string(1, c);
  return word + "'";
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
    std::cout.flush();  // diff writes to the same place
    const auto command = "diff -uN --label " + in_shell(path) + " --label " +
                         in_shell(path + " (new)") + " -- " + in_shell(path) + " -";
    auto* diff = ::popen(command.c_str(), "w");
    if (diff == nullptr) return failure("diff cannot be run");
    const bool given = std::fwrite(file.text.data(), 1, file.text.size(), diff) == file.text.size();
    const int code = ::pclose(diff);
    if (!given || code == -1 || (code >> 8) > 1)
      return failure("diff has failed for " + path);
  }
  return success();
}

}  // namespace wardom::split
