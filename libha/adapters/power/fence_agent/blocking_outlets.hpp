// One outlet set, for programs that wait for each answer. One thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <vector>

#include "libha/adapters/power/fence_agent/agent_outlets.hpp"

namespace wardom::fence_agent {

class BlockingOutlets {
 public:
  using Clock = std::chrono::steady_clock;

  BlockingOutlets(const std::vector<PowerDevice>& devices, const OutletSet& set);

  // Unknown, with an error, if there is no answer by then.
  core::OutletAnswer run(core::OutletAction action, Clock::time_point until);
  // Switches, and reads back until the set shows it; off has to be read twice in a row.
  // Error: it did not by then.
  Result<void> switch_to(core::OutletState state, Clock::time_point until);
  // What one order may take.
  Duration timeout() const { return timeout_; }

 private:
  Duration timeout_;
  std::mutex mutex_;
  std::condition_variable answered_;
  core::OutletAnswer answer_;
  Ticket ticket_;
  AgentOutlets outlets_;  // the last: its threads use what is above
};

// "read on", "cannot be read: …", for people.
std::string describe(const core::OutletAnswer& reading);

}  // namespace wardom::fence_agent
