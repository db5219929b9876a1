#include "libha/adapters/ceph/mapped_image.hpp"

#include <array>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/base/proc/process.hpp"
#include "libha/base/text/join.hpp"
#include "libha/config/values.hpp"

namespace wardom::ceph {

std::optional<MappedImage> mapped_image(const std::string& path, const std::string& sysfs) {
  constexpr std::string_view kDevice = "rbd";
  std::error_code missing;
  const std::string device = std::filesystem::canonical(path, missing).filename();
  if (missing || !device.starts_with(kDevice)) return std::nullopt;
  const auto number = device.substr(kDevice.size(), device.find('p') - kDevice.size());
  const auto fact = [&](const char* name) {
    const auto text =
        proc::read_file(sysfs + "/bus/rbd/devices/" + number + "/" + name).value_or("");
    return text.substr(0, text.find('\n'));
  };
  if (fact("pool").empty()) return std::nullopt;
  const auto space = fact("pool_ns");
  const auto options = fact("config_info");
  constexpr int kHex = 16;
  return MappedImage{fact("pool") + "/" + (space.empty() ? "" : space + "/") + fact("name"),
                     fact("cluster_fsid"), ip_of(fact("client_addr")),
                     std::strtoull(fact("features").c_str(), nullptr, kHex),
                     options.contains("read_from_replica=balance") ||
                         options.contains("read_from_replica=localize")};
}

Error why_unsafe(const MappedImage& image) {
  // With a lock, one host's death stops all writes. With stripes, the barrier would miss objects.
  constexpr auto kUnsafe = std::to_array<std::pair<std::uint64_t, const char*>>(
      {{1U << 1U, "striping"}, {kExclusiveLock, "exclusive-lock"}, {1U << 6U, "journaling"}});
  std::vector<std::string> found;
  for (const auto& [bit, name] : kUnsafe)
    if ((image.features & bit) != 0) found.emplace_back(name);
  if (!found.empty())
    return with_remedy("the image " + image.name + " has " + joined(found, " and ") +
                           ", with which hosts cannot share it safely",
                       "use one made by `rbd create --image-feature layering`");
  if (!image.reads_replicas) return {};
  return with_remedy(
      "the image " + image.name + " is mapped with read_from_replica, so reads may be outdated",
      "map it without that option");
}

std::string ip_of(const std::string& client_address) {
  std::string_view text = client_address;
  for (const std::string_view type : {"v1:", "v2:", "any:"})
    if (text.starts_with(type)) text.remove_prefix(type.size());
  text =
      text.starts_with('[') ? text.substr(1, text.find(']') - 1) : text.substr(0, text.find(':'));
  return canonical_address(text).value_or("");
}

}  // namespace wardom::ceph
