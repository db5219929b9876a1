// Requests to a BMC within one read, which has a deadline and can be stopped.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "libha/adapters/power/ipmi/bmc_session.hpp"
#include "libha/features/health/bmc/own_bmc.hpp"

namespace wardom::health_bmc {

using IpmiBytes = std::vector<std::uint8_t>;

class IpmiLink {
 public:
  IpmiLink(const BmcSession& session, Clock::time_point deadline, std::stop_token stop)
      : handle_(session.handle()), deadline_(deadline), stop_(std::move(stop)) {}

  ipmi_ctx* handle() const { return handle_; }
  // `request` begins with the command. The response is what follows its completion code.
  // nullopt: the BMC declines it, answers fewer than `least` bytes, or the link has ended.
  std::optional<IpmiBytes> ask(std::uint8_t net_function,
                               std::initializer_list<std::uint8_t> request, std::size_t least);
  // After a call of FreeIPMI's own has failed: ends the link if the BMC was silent.
  void note_failure();

  bool is_stopped() const { return stop_.stop_requested(); }
  bool is_silent() const { return silent_; }
  bool has_ended() const { return silent_ || is_stopped() || Clock::now() >= deadline_; }
  // What is wrong and what to do.
  std::string why_ended() const;

 private:
  ipmi_ctx* handle_;
  Clock::time_point deadline_;
  std::stop_token stop_;
  bool silent_{false};
};

// IPMI's numbers are little-endian.
inline std::uint32_t number_at(const IpmiBytes& bytes, std::size_t offset, std::size_t size) {
  std::uint32_t number = 0;
  while (size > 0) number = number << 8U | bytes.at(offset + --size);
  return number;
}

}  // namespace wardom::health_bmc
