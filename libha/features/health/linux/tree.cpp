#include "libha/features/health/linux/tree.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {

Tree::Tree(std::string root) : root_(std::move(root)) {
  while (root_.ends_with('/')) root_.pop_back();
  sys_ = root_ + "/sys";
  struct statfs kind{};
  live_ = root_.empty() || (::statfs(sys_.c_str(), &kind) == 0 && kind.f_type == SYSFS_MAGIC);
}

Tree Tree::of_sys(std::string sys) {
  Tree tree(sys + "/.");
  tree.sys_ = std::move(sys);
  return tree;
}

std::string Tree::path(const std::string& file) const {
  return file.starts_with("sys/") ? sys_ + file.substr(3) : root_ + "/" + file;
}

bool Tree::has(const std::string& file) const {
  return ::access(path(file).c_str(), F_OK) == 0 || !link(file).empty();
}

std::optional<std::string> Tree::text(const std::string& file) const {
  if (live()) return proc::read_file(path(file));
  std::error_code error;
  if (!std::filesystem::is_regular_file(path(file), error)) return std::nullopt;
  auto bytes = proc::read_file(path(file));
  if (!bytes) return std::nullopt;
  auto decoded = input::decode_lines(*bytes);
  if (decoded) return std::move(decoded.value());
  return bytes;
}

std::string Tree::line(const std::string& file) const {
  const auto all = text(file).value_or("");
  return std::string(input::trim(std::string_view(all).substr(0, all.find('\n'))));
}

std::optional<std::uint64_t> Tree::count(const std::string& file, core::Sample& sample) const {
  const auto all = text(file);
  if (!all) return std::nullopt;
  const auto words = split(*all, " \t\n");
  const auto number = words.size() == 1 ? to_count(words[0]) : std::nullopt;
  if (!number) reject(sample, path(file) + " holds \"" + clean(*all) + "\", which is no count");
  return number;
}

std::vector<std::string> Tree::names(const std::string& directory) const {
  std::vector<std::string> all;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path(directory), error), end;
       !error && entry != end; entry.increment(error))
    all.push_back(entry->path().filename());
  std::ranges::sort(all, [](const auto& a, const auto& b) {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  });
  return all;
}

std::string Tree::link(const std::string& file) const {
  std::error_code error;
  return std::filesystem::read_symlink(path(file), error);
}

}  // namespace wardom::health_linux
