#include "libha/adapters/power/ipmi/configured.hpp"

#include <algorithm>

#include "libha/adapters/power/ipmi/ipmi_power.hpp"

namespace wardom {

Result<BmcAccess> configured_bmc(const BmcConfig& bmc) {
  auto password = load_password(bmc.password_file);
  if (!password) return password.error();
  const auto port = std::to_string(bmc.port);
  BmcAccess access;
  access.address = bmc.address.find(':') == std::string::npos ? bmc.address + ":" + port
                                                              : "[" + bmc.address + "]:" + port;
  access.user = bmc.user;
  access.password = std::move(password).value();
  if (const auto suite = bmc.cipher_suite)
    access.cipher_suites = {static_cast<std::uint8_t>(*suite)};
  access.privilege = bmc.privilege;
  access.workarounds = bmc.workarounds;
  return access;
}

Result<BmcAccess> configured_bmc(const HostConfig& host) {
  const std::string who = "BMC of " + host.name + ": ";
  if (!host.bmc) return failure(who + "wardom.toml names none");
  auto access = configured_bmc(*host.bmc);
  if (!access) return failure(who + access.error().message);
  access.value().host = host.id;
  return access;
}

IpmiOptions configured_times(const Timing& timing) {
  IpmiOptions options;
  options.session_timeout =
      std::chrono::duration_cast<std::chrono::milliseconds>(timing.bmc_timeout);
  options.retransmission = std::min(options.retransmission, options.session_timeout / 5);
  return options;
}

}  // namespace wardom
