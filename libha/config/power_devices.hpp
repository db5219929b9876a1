// Power devices that a fence agent drives, and the outlets by which they feed hosts. Data only.
#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"

namespace wardom {

inline constexpr std::size_t kMaxOutletSets = 4;  // of one host
inline constexpr std::size_t kMaxOutletsInSet = 4;
inline constexpr std::size_t kMaxAgentParameters = 32;
inline constexpr std::size_t kMaxAgentValueBytes = 1024;
inline constexpr std::size_t kMaxPlugBytes = 64;
inline constexpr unsigned kMaxDeviceSessions = 4;

// [[power_device]]
struct PowerDevice {
  std::string name;
  std::filesystem::path agent;
  // By the names of the agent's parameters, with `_` for `-`.
  std::map<std::string, std::string> parameters{};
  std::map<std::string, std::filesystem::path> secret_files{};
  Duration timeout{std::chrono::seconds{20}};  // of one run of the agent
  Duration poll{std::chrono::seconds{5}};
  unsigned sessions{1};  // agents that one program runs at a time for this device
};

struct Outlet {
  std::size_t device{0};  // in Config::power_devices
  std::string plug;       // empty: the device serves one host, and its agent takes no plug
  std::string name;       // "pdu-a:3"
};

// Outlets that must all be off for their host to be without power.
struct OutletSet {
  std::vector<Outlet> outlets;
  std::string name;       // "pdu-a:3 + pdu-b:3"
  std::string digest;     // of the host's id, the outlets and their devices, without the secrets
  bool confirmed{false};  // a [[confirmed_outlets]] has that digest
};

}  // namespace wardom
