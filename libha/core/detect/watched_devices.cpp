#include "libha/core/detect/watched_devices.hpp"

#include <algorithm>
#include <cstddef>

#include "libha/core/base/digest.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/outlet_rules.hpp"

namespace wardom::core {

std::uint64_t devices_digest(const std::vector<HostId>& members,
                             const std::map<HostId, std::string>& bmc_names,
                             const std::map<HostId, std::vector<OutletSetSettings>>& outlets) {
  Digest digest;
  const auto add = [&](const std::string& name) {
    digest.word(name.size());
    digest.text(name);
  };
  for (const HostId host : members) {
    digest.word(host.value);
    add(bmc_names.contains(host) ? bmc_names.at(host) : "");
    if (!outlets.contains(host)) continue;
    for (const auto& set : outlets.at(host)) add(set.name);
  }
  return digest.value();
}

WatchedDevices watched_devices(const Evidence& evidence, std::uint64_t digest, Instant now) {
  WatchedDevices watched{digest};
  const auto& timing = evidence.timing();
  for (std::size_t i = 0; i < evidence.members().size(); ++i) {
    const auto& member = evidence.of(evidence.members()[i]);
    if (member.host == evidence.self() || member.bmc_distrusted() || !member.last_life()) continue;
    // Any other reading of a host that is heard may be the beginning of a lie.
    const auto is_plausible = [&](const PowerEvidence& device) {
      return device.on_answered && device.silenced == kNoHost &&
             (device.last == Power::on || !member.heard(now, timing));
    };
    watched.bmcs[i] = is_plausible(member.power) && bmc_is_credible(evidence, member.host, now);
    watched.outlets[i] =
        !member.outlets.empty() && std::ranges::all_of(member.outlets, [&](const auto& set) {
          return is_plausible(set.readings) && read_on_before(member, set, timing);
        });
  }
  return watched;
}

}  // namespace wardom::core
