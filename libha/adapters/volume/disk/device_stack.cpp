#include "libha/adapters/volume/disk/device_stack.hpp"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace wardom::disk {
namespace {

std::string word_in(const std::filesystem::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

// The folders of whole devices, from the top down.
std::vector<std::filesystem::path> devices_under(const std::string& path,
                                                 const std::string& sysfs) {
  std::vector<std::filesystem::path> devices;
  const auto add = [&](const std::filesystem::path& link) {
    std::error_code error;
    auto whole = std::filesystem::canonical(link, error);
    if (error) return;
    if (std::filesystem::exists(whole / "partition", error)) whole = whole.parent_path();
    if (!std::ranges::contains(devices, whole)) devices.push_back(whole);
  };
  struct stat file{};
  const auto folder = std::filesystem::path(path).parent_path();
  if (::stat(path.c_str(), &file) != 0 && ::stat(folder.c_str(), &file) != 0) return devices;
  const auto number = S_ISBLK(file.st_mode) ? file.st_rdev : file.st_dev;
  add(sysfs + "/dev/block/" + std::to_string(major(number)) + ":" + std::to_string(minor(number)));
  for (std::size_t next = 0; next < devices.size();) {
    std::error_code error;
    for (std::filesystem::directory_iterator below(devices[next++] / "slaves", error), end;
         !error && below != end; below.increment(error))
      add(below->path());
  }
  return devices;
}

// Empty: it keeps no copies.
std::string replication_of(const std::filesystem::path& device) {
  const auto name = device.filename().string();
  if (name.starts_with("drbd")) return "DRBD (" + name + ")";
  if (const auto level = word_in(device / "md/level");
      level.starts_with("raid") && level != "raid0")
    return "a software RAID (" + name + ", " + level + ")";
  const auto mapping = word_in(device / "dm/name");
  const bool is_leg = mapping.contains("_rimage_") || mapping.contains("_mimage_");
  return is_leg ? "a mirrored logical volume (" + mapping + ")" : "";
}

}  // namespace

std::string why_may_split(const std::string& path, const std::string& sysfs) {
  for (const auto& device : devices_under(path, sysfs))
    if (const auto kind = replication_of(device); !kind.empty())
      return "lies on " + kind +
             ", which a broken link can split into two copies, and then a guest may run twice";
  return {};
}

std::vector<std::string> multipath_maps_under(const std::string& path, const std::string& sysfs) {
  std::vector<std::string> maps;
  for (const auto& device : devices_under(path, sysfs))
    if (word_in(device / "dm/uuid").starts_with("mpath-"))
      maps.push_back(word_in(device / "dm/name"));
  return maps;
}

}  // namespace wardom::disk
