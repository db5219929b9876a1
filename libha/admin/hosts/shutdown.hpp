// `wardomctl domain shutdown`: guests in the reverse of their start order, then the hosts, within a
// deadline. The power may be about to fail, so an error is reported and ends nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/admin/hosts/local_domain.hpp"

namespace wardom::host_admin {

inline constexpr std::chrono::seconds kShortestShutdown{10};

struct ShutdownOptions : CommonOptions {
  Duration deadline{std::chrono::minutes{5}};  // for the order to power off
  bool guests_only{false};
};

struct StoppedGuest {
  std::string name;
  std::string uuid{};
  std::int64_t priority{0};
  std::vector<std::string> after{};  // by name or UUID
};
using StopWaves = std::vector<std::vector<StoppedGuest>>;

// The lowest priority first, and each guest before those that it starts after. Pure.
StopWaves stop_waves(std::vector<StoppedGuest> guests);

struct ShutdownResult {
  StopWaves waves{};
  std::vector<std::string> hosts{};  // in the order in which they are powered off
  std::vector<std::string> errors{};
  bool stays_disarmed{false};  // it was disarmed without an end
};

Outcome<ShutdownResult> shut_down_domain(const ShutdownOptions& options);

}  // namespace wardom::host_admin
