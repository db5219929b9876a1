// A Redfish BMC as wardom.toml describes it.
#pragma once

#include <utility>

#include "libha/adapters/power/redfish/access.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"

namespace wardom {

// Without a host. Error: the password's file cannot be read.
inline Result<redfish::Access> redfish_access(const BmcConfig& bmc) {
  auto password = load_bmc_password(bmc);
  if (!password) return password.error();
  return redfish::Access{.host = kNoHost,
                         .origin = {bmc.address, bmc.port},
                         .trust = {bmc.ca_file, bmc.fingerprint},
                         .user = bmc.user,
                         .password = std::move(password).value(),
                         .system = bmc.system};
}

}  // namespace wardom
