// The off-test of an outlet set: switches it off, sees by the local wardomd that its host falls
// silent and no other does, and switches it on again.
#pragma once

#include <map>
#include <string>

#include "libha/adapters/power/fence_agent/blocking_outlets.hpp"
#include "libha/config/config.hpp"

namespace wardom::ctl {

class OffTest {
 public:
  OffTest(const Config& config, const HostConfig& host, const OutletSet& set,
          const std::string& socket)
      : config_(config), host_(host), set_(set), socket_(socket) {}

  // Error: why it must not be run now.
  Result<void> check() const;
  // Once it has begun to switch, the signals that end a command wait until the power is back.
  Result<void> run();
  // After a run that has failed: whether it gave the power-off, and whether it has shown that the
  // outlets do not feed this host alone.
  bool switched() const { return switched_; }
  bool disproved() const { return disproved_; }

 private:
  struct Signs {
    bool link{false};
    bool disk{false};  // its slot grows
  };
  using Heard = std::map<std::string, Signs>;  // by host name

  Result<Heard> look() const;
  Result<void> watch_silence(const Heard& before);
  Result<void> cut(fence_agent::BlockingOutlets& outlets, const Heard& before);

  const Config& config_;
  const HostConfig& host_;
  const OutletSet& set_;
  const std::string& socket_;
  bool switched_{false};
  bool disproved_{false};
};

}  // namespace wardom::ctl
