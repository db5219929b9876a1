// How much of its disk the trail may take. An ordinary chain is small, and is kept for as long as
// the disk has any room. One that a flood has made large leaves a reserve, and has a size limit.
// The own chain takes every entry; what is limited there is the changes that users may make.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/folder.hpp"

namespace wardom::audit {

// In bytes.
struct Usage {
  std::uint64_t chain{0};
  std::uint64_t available{0};
  std::uint64_t capacity{0};  // 0: the file system does not tell
};

Usage usage_of(const Folder& folder, const ChainName& name);
// Error: why that copy is not to grow.
Result<void> room_for_copy(const Usage& usage);

// Limits each user's changes while the own chain is short of room. Pure.
class ChangeQuota {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr int kBurst = 100;
  static constexpr std::chrono::minutes kInterval{5};

  void set_usage(const Usage& own);
  // Counts a change. Error: why it is refused.
  Result<void> take(const std::string& user, Time now);
  // For `status`: who was refused of late, and why. Empty: nobody.
  std::string trouble(Time now) const;

 private:
  std::string shortage_;
  std::map<std::string, Time> rested_;  // when a user's whole burst will have grown back
  std::string refused_user_;
  std::optional<Time> refused_at_;
};

}  // namespace wardom::audit
