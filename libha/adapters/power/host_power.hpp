// port::Power for hosts whose devices are of different kinds: passes each request to the adapter
// that wardom.toml chooses for that host. The only place that knows all kinds.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "libha/adapters/power/ipmi/bmc_access.hpp"
#include "libha/adapters/power/redfish/access.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"
#include "libha/port/power.hpp"

namespace wardom {

struct BmcWording {
  IpmiWording ipmi{};
  redfish::Wording redfish{};
};

class HostPower final : public port::PowerAdapter {
 public:
  // For those of `hosts` that have a BMC. That of `self` is asked only for its GUID, which tells
  // whether another one's is a duplicate, and is left out if its password cannot be read. So are
  // those of other domains than its own.
  // Error: another password cannot be read, or an option is wrong; names the host.
  static Result<std::unique_ptr<HostPower>> create(const Timing& timing,
                                                   const std::vector<const HostConfig*>& hosts,
                                                   HostId self, const port::PowerEvents& events,
                                                   const BmcWording& wording = {});

  void ask(Ticket ticket, HostId host) override;
  void power_off(Ticket ticket, HostId host, const Bits128& guid) override;
  void power_on(Ticket ticket, HostId host, const Bits128& guid) override;
  void release(HostId host) override;

 private:
  HostPower() = default;
  port::PowerAdapter& adapter_of(HostId host) const;

  std::map<BmcProtocol, std::unique_ptr<port::PowerAdapter>> adapters_;
  std::map<HostId, BmcProtocol> protocols_;
};

}  // namespace wardom
