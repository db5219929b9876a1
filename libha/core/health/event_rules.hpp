// The entries of the BMC's and the kernel's logs: each counts once, and an old one only tells.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "libha/core/health/error_tally.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

inline constexpr std::size_t kMaxRememberedEvents = 8192;  // grave ones, and as many others
inline constexpr std::size_t kMaxEventParts = 256;

class EventRules {
 public:
  void judge(const Sample& sample, std::span<const std::string> ignored,
             const std::function<Need(std::string_view)>& drive_need, Round& round);
  // The entries so far no longer count.
  void clear() { tallies_.clear(); }

 private:
  struct Seen {
    std::set<std::uint64_t> ids{};
    std::deque<std::uint64_t> oldest_first{};
  };

  bool is_new(const std::string& source, const FaultEvent& event);

  // Apart, so that a flood of corrected errors does not bring an uncorrected one back.
  Seen grave_{};
  Seen mild_{};
  std::map<std::pair<Component, std::string>, ErrorTally> tallies_{};
};

}  // namespace wardom::core::judging
