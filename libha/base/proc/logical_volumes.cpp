#include "libha/base/proc/logical_volumes.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <string_view>

namespace wardom::proc {
namespace {

bool is_lvm_name(const std::string& name) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("+_.-").find(static_cast<char>(c)) != std::string_view::npos;
  };
  return !name.empty() && name.front() != '-' && name != "." && name != ".." &&
         std::ranges::all_of(name, allowed);
}

// The device mapper's name doubles each hyphen of the two names.
LogicalVolume split_mapping_name(const std::string& mapping) {
  LogicalVolume volume;
  auto* part = &volume.group;
  for (std::size_t at = 0; at < mapping.size(); ++at) {
    if (mapping[at] != '-')
      *part += mapping[at];
    else if (mapping.compare(at, 2, "--") == 0)
      *part += mapping[++at];
    else if (part == &volume.group)
      part = &volume.name;
    else
      return {};  // an inner layer, such as GROUP-NAME-real
  }
  return volume;
}

}  // namespace

bool has_volume_group(const std::string& group, const std::string& root) {
  if (!is_lvm_name(group) || group == "mapper") return false;
  std::error_code error;
  if (std::filesystem::exists(root + "/run/lvm/vgs_online/" + group, error)) return true;
  const std::filesystem::directory_iterator first(root + "/dev/" + group, error);
  if (error || first == std::filesystem::directory_iterator{}) return false;
  const auto target = std::filesystem::read_symlink(first->path(), error);
  return target.native().starts_with("../dm-") || target.native().starts_with("/dev/mapper/");
}

std::optional<LogicalVolume> logical_volume_at(const std::string& path, const std::string& root) {
  const auto normal = std::filesystem::path(path).lexically_normal();
  const auto folder = normal.parent_path();
  if (folder.parent_path() != "/dev") return std::nullopt;
  auto volume = folder.filename() == "mapper" ? split_mapping_name(normal.filename())
                                              : LogicalVolume{folder.filename(), normal.filename()};
  if (!is_lvm_name(volume.name) || !has_volume_group(volume.group, root)) return std::nullopt;
  return volume;
}

}  // namespace wardom::proc
