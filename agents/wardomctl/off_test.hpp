// The off-test of an outlet set: switches it off, sees by the local wardomd that its host falls
// silent and no other does, and switches it on again.
#pragma once

#include <map>
#include <string>

#include "libha/config/config.hpp"
#include "libha/fence_agent/blocking_outlets.hpp"

namespace wardom::ctl {

class OffTest {
 public:
  OffTest(const Config& config, const HostConfig& host, const OutletSet& set,
          const std::string& socket)
      : config_(config), host_(host), set_(set), socket_(socket) {}

  // Error: why it must not be run now.
  Result<void> check() const;
  // Once it has begun to switch, the signals that end a command wait until the power is back.
  Result<void> run() const;

 private:
  struct Signs {
    bool link{false};
    bool disk{false};  // its slot grows
  };
  using Heard = std::map<std::string, Signs>;  // by host name

  Result<Heard> look() const;
  Result<void> watch_silence(const Heard& before) const;
  Result<void> cut(fence_agent::BlockingOutlets& outlets, const Heard& before) const;

  const Config& config_;
  const HostConfig& host_;
  const OutletSet& set_;
  const std::string& socket_;
};

}  // namespace wardom::ctl
