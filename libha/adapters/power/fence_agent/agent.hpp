// One fence agent and its device, by the agents' standard-input protocol. Any thread; a run blocks
// for at most the device's timeout.
#pragma once

#include <string>
#include <vector>

#include "libha/config/power_devices.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/outlets.hpp"

namespace wardom::fence_agent {

struct Outcome {
  core::OutletState state{core::OutletState::unknown};  // of a reading: on, off or unknown
  std::string error;                                    // one line, without secrets
  bool switched_off{false};                             // this very run has done that
};

class Agent {
 public:
  // Reads the secrets. Error: one cannot be read; names its file.
  static Result<Agent> create(const PowerDevice& device);

  // cancel: a descriptor that ends the run once it is readable; negative: none.
  Outcome run(core::OutletAction action, const std::string& plug, int cancel = -1) const;

 private:
  Agent() = default;
  std::string excerpt(std::string output) const;

  PowerDevice device_;
  std::string parameters_;  // as lines of the protocol, secrets included
  std::vector<std::string> secrets_;
};

}  // namespace wardom::fence_agent
