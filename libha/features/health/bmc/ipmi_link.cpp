#include "libha/features/health/bmc/ipmi_link.hpp"

#include <freeipmi/freeipmi.h>

#include <array>

namespace wardom::health_bmc {

std::optional<IpmiBytes> IpmiLink::ask(std::uint8_t net_function,
                                       std::initializer_list<std::uint8_t> request,
                                       std::size_t least) {
  if (silent_ || is_stopped()) return std::nullopt;
  std::array<std::uint8_t, 256> response{};  // the command, the completion code, the data
  const int size = ipmi_cmd_raw(handle_, IPMI_BMC_IPMB_LUN_BMC, net_function, request.begin(),
                                static_cast<unsigned>(request.size()), response.data(),
                                static_cast<unsigned>(response.size()));
  if (size < 0) note_failure();
  if (size < static_cast<int>(2 + least) || response[1] != IPMI_COMP_CODE_COMMAND_SUCCESS)
    return std::nullopt;
  return IpmiBytes(response.begin() + 2, response.begin() + size);
}

void IpmiLink::note_failure() {
  const int error = ipmi_ctx_errnum(handle_);
  silent_ = silent_ || error == IPMI_ERR_SESSION_TIMEOUT || error == IPMI_ERR_DRIVER_TIMEOUT ||
            error == IPMI_ERR_INTERNAL_ERROR || error == IPMI_ERR_SYSTEM_ERROR;
}

std::string IpmiLink::why_ended() const {
  if (is_stopped()) return "the read was stopped";
  return std::string(silent_ ? "it has stopped answering" : "it answers too slowly") +
         "; if that lasts, restart the BMC";
}

}  // namespace wardom::health_bmc
