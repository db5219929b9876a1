// The parts of one source: which part of a sample is which, and the order in which they are judged.
#pragma once

#include <cstddef>
#include <span>
#include <string>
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
};

class SourceParts {
 public:
  // It keeps at most `room` parts. Whether any could be read.
  bool judge(std::span<const Part> parts, std::size_t room, HostWide& host, Round& round);
  void clear();
  std::size_t size() const { return watches_.size(); }

 private:
  void line_up(std::span<const Part> parts, HostWide& host);
  void judge_temperatures(std::span<const Part> parts, Cooling& cooling, Round& round);

  // Those of the last sample in its order, then those that it lacked.
  std::vector<PartWatch> watches_{};
  std::vector<Supply> supplies_{};  // kept for its capacity
};

}  // namespace wardom::core::judging
