#include "libha/admin/doctor/named_files.hpp"

#include <utility>

#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/admin/doctor/permissions.hpp"

namespace wardom::doctor {

NamedFiles look_at_named_files(const Config& config, const std::set<std::string>& ignored) {
  std::vector<SettingError> errors;
  std::set<std::string> skipped;
  const auto skips = [&](const std::filesystem::path& file) {
    if (ignored.contains(file)) return true;
    const bool denied = is_denied(file);
    if (denied) skipped.insert(file);
    return denied;
  };
  const auto check = [&](const std::string& key, const auto& result) {
    if (!result) errors.push_back({key, result.error()});
  };
  errors = fence_agent::check_devices(config, skips);
  if (!skips(config.cluster.key_file)) check("cluster.key_file", load_key(config.cluster.key_file));
  std::set<std::pair<std::filesystem::path, BmcProtocol>> seen;
  for (const auto& host : config.hosts)
    if (host.bmc && seen.emplace(host.bmc->password_file, host.bmc->protocol).second &&
        !skips(host.bmc->password_file))
      check("host." + host.name + ".bmc", load_bmc_password(*host.bmc));
  seen.clear();
  for (const auto& host : config.hosts)
    if (host.bmc && seen.emplace(host.bmc->ca_file, host.bmc->protocol).second &&
        !skips(host.bmc->ca_file))
      check("host." + host.name + ".bmc.ca_file", check_ca_file(*host.bmc));
  for (const auto& sink : config.reports)
    for (const auto& file : {sink.secret_file.value_or(""), sink.password_file})
      if (!file.empty() && !skips(file)) check("report." + sink.name, load_secret(file));
  if (config.ceph && !skips(config.ceph->key_file))
    check("ceph.key_file", load_ceph_key(config.ceph->key_file));
  return {std::move(errors), std::move(skipped)};
}

}  // namespace wardom::doctor
