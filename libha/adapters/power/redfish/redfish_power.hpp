// port::Power by Redfish: one thread and at most one session per BMC.
//
// Promises, beyond the port's:
//  * an answer comes within `timeout`, whatever the BMC does. A slow login goes on meanwhile, and
//    serves later requests;
//  * a reading is the response to an HTTP request that was sent after ask();
//  * it is `off` only if the system's own chassis reads Off too, where that has a PowerState;
//  * no order is sent after its timeout;
//  * the system's UUID is read with every reading;
//  * a session is opened by a request. It is closed by release(), when nobody has asked for
//    `idle_timeout`, and at the end;
//  * after a failed login requests are answered `unknown` at once for a while, since BMCs lock
//    accounts.
//
// Events come from several threads, never from within a call. They must not block and must not
// destroy the adapter.
#pragma once

#include <chrono>
#include <memory>
#include <string_view>
#include <vector>

#include "libha/adapters/power/redfish/access.hpp"
#include "libha/port/power.hpp"

namespace wardom::redfish {

// How the error of a request ends that has timed out during a login.
inline constexpr std::string_view kSlowLogin =
    "the login is still under way; if that lasts, restart the BMC";

struct Options {
  std::vector<Access> bmcs;
  std::chrono::milliseconds timeout{2000};
  std::chrono::milliseconds idle_timeout{10'000};
};

class RedfishPower final : public port::PowerAdapter {
 public:
  RedfishPower(Options options, port::PowerEvents events);
  // Answers what is still open with `unknown`, and closes the sessions within `timeout`.
  ~RedfishPower() override;
  RedfishPower(const RedfishPower&) = delete;
  RedfishPower& operator=(const RedfishPower&) = delete;

  void ask(Ticket ticket, HostId host) override;
  void power_off(Ticket ticket, HostId host, const Bits128& guid) override;
  void power_on(Ticket ticket, HostId host, const Bits128& guid) override;
  void release(HostId host) override;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace wardom::redfish
