#include "libha/features/guests/disks/block_identity.hpp"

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
};

BlockNames names_of(const fs::path& link, int depth) {
  BlockNames names;
  std::error_code failed;
  const auto device = fs::canonical(link, failed);
  if (failed || depth > kMaxStackDepth) return names;
  names.own.insert(device.filename());
  // Other kinds are made of vendor and serial number, which cheap devices share.
  for (const char* file : {"wwid", "device/wwid"})
    if (const auto id = first_word(device / file);
        (id.starts_with("naa.") || id.starts_with("eui.") || id.starts_with("uuid.")) &&
        device.native().find("/usb") == std::string::npos)
      names.own.insert(id);

  std::vector<fs::path> lower;
  auto partition = first_word(device / "partition");
  if (!partition.empty()) lower.push_back(device.parent_path());
  for (fs::directory_iterator at(device / "slaves", failed), end; !failed && at != end;
       at.increment(failed))
    lower.push_back(at->path());
  const auto map = first_word(device / "dm/uuid");
  if (constexpr std::string_view kKpartx = "part"; map.starts_with(kKpartx))
    partition = map.substr(kKpartx.size(), map.find('-') - kKpartx.size());

  for (const auto& one : lower) {
    auto below = names_of(one, depth + 1);
    if (!partition.empty())
      for (auto name : below.own) names.own.insert(name.append("#").append(partition));
    (map.starts_with("mpath-") ? names.own : names.beneath).merge(below.own);
    names.beneath.merge(below.beneath);
  }
  return names;
}

}  // namespace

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
