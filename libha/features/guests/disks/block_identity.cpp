#include "libha/features/guests/disks/block_identity.hpp"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "libha/features/guests/disks/disk_keys.hpp"

namespace wardom::guestdisks {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxStackDepth = 16;

std::string first_word(const fs::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

struct BlockNames {
  std::set<std::string> own;
  std::set<std::string> beneath;
  bool remote{false};  // by DRBD, RBD, NBD, iSCSI or Fibre Channel
};

BlockNames names_of(const fs::path& link, int depth) {
  BlockNames names;
  std::error_code failed;
  const auto device = fs::canonical(link, failed);
  if (failed || depth > kMaxStackDepth) return names;
  names.own.insert(device.filename());
  for (const char* part : {"/drbd", "/rbd", "/nbd", "/session", "/rport-"})
    names.remote = names.remote || device.native().find(part) != std::string::npos;
  // Other kinds are made of vendor and serial number, which cheap devices share.
  for (const char* file : {"wwid", "device/wwid"})
    if (const auto id = first_word(device / file);
        is_worldwide(id) && device.native().find("/usb") == std::string::npos)
      names.own.insert(id);

  std::vector<fs::path> lower;
  auto partition = first_word(device / "partition");
  if (!partition.empty()) lower.push_back(device.parent_path());
  for (fs::directory_iterator at(device / "slaves", failed), end; !failed && at != end;
       at.increment(failed))
    lower.push_back(at->path());
  if (const auto raid = first_word(device / "md/uuid"); !raid.empty())
    names.own.insert("uuid." + raid);
  const auto map = first_word(device / "dm/uuid");
  if (map.starts_with("LVM-")) names.own.insert(map);
  if (constexpr std::string_view kKpartx = "part"; map.starts_with(kKpartx))
    partition = map.substr(kKpartx.size(), map.find('-') - kKpartx.size());

  for (const auto& one : lower) {
    auto below = names_of(one, depth + 1);
    names.remote = names.remote || below.remote;
    if (!partition.empty())
      for (auto name : below.own) names.own.insert(name.append("#").append(partition));
    (map.starts_with("mpath-") ? names.own : names.beneath).merge(below.own);
    names.beneath.merge(below.beneath);
  }
  return names;
}

}  // namespace

bool is_worldwide(std::string_view name) {
  return name.starts_with("naa.") || name.starts_with("eui.") || name.starts_with("uuid.") ||
         name.starts_with("LVM-");
}

std::optional<std::string> device_identity(const std::string& path, const std::string& sysfs) {
  struct stat node{};
  if (::stat(path.c_str(), &node) != 0 || !S_ISBLK(node.st_mode)) return std::nullopt;
  const auto names = names_of(sysfs_folder(node.st_rdev, sysfs), 0);
  for (const auto* level : {&names.own, &names.beneath}) {
    if (const auto found = std::ranges::find_if(*level, is_worldwide); found != level->end())
      return *found;
    if (names.remote) return std::nullopt;
  }
  return "host-" + first_word("/etc/machine-id");
}

fs::path sysfs_folder(dev_t device, const std::string& sysfs) {
  return sysfs + "/dev/block/" + std::to_string(major(device)) + ":" +
         std::to_string(minor(device));
}

std::vector<std::string> block_keys(const fs::path& device) {
  const auto names = names_of(device, 0);
  std::vector<std::string> keys;
  keys.reserve(names.own.size() + names.beneath.size());
  for (const auto& name : names.own) keys.push_back(std::string(kBlockPrefix) + name);
  for (const auto& name : names.beneath)
    keys.push_back(std::string(kWithinPrefix).append(kBlockPrefix).append(name));
  return keys;
}

}  // namespace wardom::guestdisks
