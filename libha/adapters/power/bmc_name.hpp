// How messages name a BMC.
#pragma once

#include <string>

#include "libha/config/config.hpp"

namespace wardom {

// Such as "IPMI at 192.0.2.1:623".
inline std::string bmc_name(const BmcConfig& bmc) {
  const bool ipv6 = bmc.address.contains(':');
  return (bmc.protocol == BmcProtocol::redfish ? "Redfish at https://" : "IPMI at ") +
         (ipv6 ? "[" + bmc.address + "]" : bmc.address) + ":" + std::to_string(bmc.port);
}

}  // namespace wardom
