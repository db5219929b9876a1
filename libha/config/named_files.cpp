#include "libha/config/named_files.hpp"

#include <filesystem>
#include <map>

namespace wardom {

std::vector<ConfigFileEntry> files_named_by(const Config& config) {
  std::map<std::filesystem::path, bool> secret;
  const auto add = [&secret](const std::filesystem::path& path, bool is_secret) {
    if (!path.empty()) secret[path] |= is_secret;
  };
  add(config.cluster.key_file, true);
  for (const auto& host : config.hosts) {
    if (!host.bmc) continue;
    add(host.bmc->password_file, true);
    if (host.bmc->protocol == BmcProtocol::redfish) add(host.bmc->ca_file, false);
  }
  for (const auto& sink : config.reports) {
    add(sink.secret_file.value_or(""), true);
    add(sink.password_file, true);
  }
  for (const auto& device : config.power_devices)
    for (const auto& [name, path] : device.secret_files) add(path, true);
  if (config.nova) {
    add(config.nova->password_file, true);
    add(config.nova->ca_file, false);
  }
  if (config.ceph) add(config.ceph->key_file, true);
  std::vector<ConfigFileEntry> files;
  files.reserve(secret.size());
  for (const auto& [path, is_secret] : secret) files.push_back({path.string(), is_secret});
  return files;
}

}  // namespace wardom
