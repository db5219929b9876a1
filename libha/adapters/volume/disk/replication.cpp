#include "libha/adapters/volume/disk/replication.hpp"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <filesystem>
#include <fstream>

namespace wardom::disk {
namespace {

constexpr int kMaxDeviceDepth = 16;

std::string word_in(const std::filesystem::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

// The kind and name of the first replicating device from `device` down; empty: there is none.
// NOLINTNEXTLINE(misc-no-recursion): bounded by `depth`
std::string replicating_device(const std::filesystem::path& device, int depth) {
  std::error_code error;
  auto whole = std::filesystem::canonical(device, error);
  if (error || depth > kMaxDeviceDepth) return {};
  if (std::filesystem::exists(whole / "partition", error)) whole = whole.parent_path();
  const auto name = whole.filename().string();
  if (name.starts_with("drbd")) return "DRBD (" + name + ")";
  if (const auto level = word_in(whole / "md/level"); level.starts_with("raid") && level != "raid0")
    return "a software RAID (" + name + ", " + level + ")";
  if (const auto mapping = word_in(whole / "dm/name");
      mapping.find("_rimage_") != std::string::npos ||
      mapping.find("_mimage_") != std::string::npos)
    return "a mirrored logical volume (" + mapping + ")";
  for (std::filesystem::directory_iterator below(whole / "slaves", error), end;
       !error && below != end; below.increment(error))
    if (auto found = replicating_device(below->path(), depth + 1); !found.empty()) return found;
  return {};
}

}  // namespace

std::string why_may_split(const std::string& path, const std::string& sysfs) {
  struct stat file{};
  const auto folder = std::filesystem::path(path).parent_path();
  if (::stat(path.c_str(), &file) != 0 && ::stat(folder.c_str(), &file) != 0) return {};
  const auto number = S_ISBLK(file.st_mode) ? file.st_rdev : file.st_dev;
  const auto found = replicating_device(
      sysfs + "/dev/block/" + std::to_string(major(number)) + ":" + std::to_string(minor(number)),
      0);
  if (found.empty()) return {};
  return "lies on " + found +
         ", which a broken link can split into two copies, and then a guest may run twice";
}

}  // namespace wardom::disk
