// The parts of one source: which part of a sample is which, and the order in which they are judged.
#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/cooling.hpp"
#include "libha/core/health/drive_rules.hpp"
#include "libha/core/health/finding_book.hpp"
#include "libha/core/health/part_facts.hpp"
#include "libha/core/health/part_watch.hpp"

namespace wardom::core::judging {

// What all sources of a host share.
struct HostWide {
  std::vector<std::string> ignored;
  Cooling cooling;
  DriveRules drives{};
  FindingBook book{};
  std::set<std::string> worked{};  // supplies and fans, as "fan/Fan 1"
};

class SourceParts {
 public:
  // It keeps at most `room` parts. Whether any could be read.
  bool judge(const Sample& sample, std::size_t room, HostWide& host, Round& round);
  void clear();
  Need drive_need(std::string_view name) const;
  std::size_t size() const { return watches_.size(); }

 private:
  void line_up(std::string_view source, std::span<const Part> parts, HostWide& host);
  bool most_have_vanished(std::span<const Part> parts) const;
  void judge_temperatures(std::span<const Part> parts, Cooling& cooling, Round& round);

  // Those of the last sample in its order, then those that it lacked.
  std::vector<PartWatch> watches_{};
  std::vector<Supply> supplies_{};  // kept for its capacity
};

}  // namespace wardom::core::judging
