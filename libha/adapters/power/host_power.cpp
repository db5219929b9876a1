#include "libha/adapters/power/host_power.hpp"

#include <algorithm>
#include <utility>

#include "libha/adapters/power/ipmi/configured.hpp"
#include "libha/adapters/power/ipmi/ipmi_power.hpp"
#include "libha/adapters/power/redfish/redfish_power.hpp"
#include "libha/adapters/power/redfish_access.hpp"

namespace wardom {
namespace {

Result<void> add_ipmi(IpmiOptions& options, const HostConfig& host) {
  auto access = configured_bmc(host);
  if (!access) return access.error();
  options.bmcs.push_back(std::move(access).value());
  return success();
}

Result<void> add_redfish(redfish::Options& options, const HostConfig& host) {
  auto access = redfish_access(*host.bmc);
  if (!access) return failure("BMC of " + host.name + ": " + access.error().message);
  access.value().host = host.id;
  options.bmcs.push_back(std::move(access).value());
  return success();
}

// A host that polls keeps its sessions.
redfish::Options redfish_times(const Timing& timing) {
  using std::chrono::milliseconds;
  redfish::Options options;
  options.timeout = std::chrono::ceil<milliseconds>(timing.bmc_timeout);
  options.idle_timeout =
      std::max(options.idle_timeout,
               std::chrono::ceil<milliseconds>(2 * (timing.power_poll + timing.bmc_timeout)));
  return options;
}

}  // namespace

Result<std::unique_ptr<HostPower>> HostPower::create(const Timing& timing,
                                                     const std::vector<const HostConfig*>& hosts,
                                                     HostId self, const port::PowerEvents& events,
                                                     const BmcWording& wording) {
  std::unique_ptr<HostPower> power(new HostPower);
  auto by_ipmi = configured_times(timing);
  auto by_redfish = redfish_times(timing);
  const auto own = std::ranges::find(hosts, self, &HostConfig::id);
  for (const auto* host : hosts) {
    if (!host->bmc) continue;
    const auto added = host->bmc->protocol == BmcProtocol::redfish ? add_redfish(by_redfish, *host)
                                                                   : add_ipmi(by_ipmi, *host);
    if (added)
      power->protocols_[host->id] = host->bmc->protocol;
    else if (host->id != self && (own == hosts.end() || (*own)->domain == host->domain))
      return added.error();
  }
  for (auto& bmc : by_ipmi.bmcs) bmc.wording = wording.ipmi;
  for (auto& bmc : by_redfish.bmcs) bmc.wording = wording.redfish;
  auto ipmi = IpmiPower::create(std::move(by_ipmi), events);
  if (!ipmi) return ipmi.error();
  power->adapters_[BmcProtocol::ipmi] = std::move(ipmi).value();
  if (!by_redfish.bmcs.empty())
    power->adapters_[BmcProtocol::redfish] =
        std::make_unique<redfish::RedfishPower>(std::move(by_redfish), events);
  return power;
}

// A request about a host without a BMC needs its answer too, which any adapter gives.
port::PowerAdapter& HostPower::adapter_of(HostId host) const {
  const auto found = protocols_.find(host);
  return *adapters_.at(found == protocols_.end() ? BmcProtocol::ipmi : found->second);
}

void HostPower::ask(Ticket ticket, HostId host) { adapter_of(host).ask(ticket, host); }
void HostPower::power_off(Ticket ticket, HostId host, const Bits128& guid) {
  adapter_of(host).power_off(ticket, host, guid);
}
void HostPower::power_on(Ticket ticket, HostId host, const Bits128& guid) {
  adapter_of(host).power_on(ticket, host, guid);
}

void HostPower::release(HostId host) { adapter_of(host).release(host); }

}  // namespace wardom
