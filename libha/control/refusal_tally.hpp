// Turns any number of refusals into a few reports: for each user and reason the first ones singly,
// and then counts at growing intervals. Pure: the caller brings the time.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "libha/control/caller.hpp"

namespace wardom::control {

class RefusalTally {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // What was attempted is worth a report each; an excess says the same every time.
  static constexpr std::size_t kSingleRoleRefusals = 20;
  static constexpr std::size_t kSingleExcesses = 2;
  // Users and reasons; all further users count as one, "others".
  static constexpr std::size_t kMaxTallies = 64;
  static constexpr std::chrono::seconds kFirstInterval{5};
  static constexpr std::chrono::seconds kLongestInterval{60};

  // What is to be reported at once.
  std::optional<Refusal> add(Refusal refusal, Time now);
  // The counts whose time has come.
  std::vector<Refusal> due(Time now);
  // All counts, at the end.
  std::vector<Refusal> flush();
  [[nodiscard]] bool empty() const { return tallies_.empty(); }

 private:
  struct Tally {
    Time due;
    std::chrono::seconds interval{kFirstInterval};
    std::size_t singles{0};
    std::optional<Refusal> counted;
  };

  std::map<std::pair<std::uint32_t, Refused>, Tally> tallies_;
};

}  // namespace wardom::control
