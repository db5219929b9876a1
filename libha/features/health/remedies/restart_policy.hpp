// Whether a silent libvirtd is restarted. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/model/health.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::health {

inline constexpr std::size_t kMaxLibvirtRestarts = 3;
inline constexpr Duration kLibvirtRestartWindow = std::chrono::hours{24};

// How long one and the same process has been silent.
class SilenceTimer {
 public:
  Duration observe(int pid, Instant now);
  void reset() { since_.reset(); }

 private:
  int pid_{0};
  std::optional<Instant> since_;
};

// Those within the window, also ahead of a clock that was set back.
std::vector<WallTime> recent_restarts(std::vector<WallTime> restarts, WallTime now);

// Of a daemon that has been silent for long enough.
struct RestartFacts {
  std::string daemon{"libvirtd"};
  core::HealthMode mode{core::HealthMode::advise};
  bool armed{true};
  std::string barred{};     // completes "is not restarted while"; empty: nothing speaks against it
  std::size_t restarts{0};  // within the window
};

// nullopt: it is to be restarted.
std::optional<Trouble> objection_to_restart(const RestartFacts& facts);

}  // namespace wardom::health
