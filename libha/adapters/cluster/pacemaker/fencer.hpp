// Asks the local Pacemaker fencer, whose history is the same on all nodes of a cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace wardom::pacemaker {

struct Fencing {
  enum class State : std::uint8_t { pending, done, failed };
  State state{State::pending};
  std::string target;            // Pacemaker's name of the node
  std::string action;            // such as "reboot"
  std::string executioner;       // the node that ran the device; may be empty
  std::string client;            // the program that asked
  std::string origin;            // the node where it asked
  std::string exit_reason;       // may be empty
  std::int64_t completed_ms{0};  // since 1970; 0 while it is pending
};

// Empty if the fencer is not running, refuses this user, or does not answer in time. For
// short-lived programs: a late call leaves a thread behind.
std::vector<Fencing> fencing_history(std::chrono::milliseconds timeout);

}  // namespace wardom::pacemaker
