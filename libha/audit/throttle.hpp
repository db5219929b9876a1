// Keeps a flood of refusals from filling the disk. Those of one source, such as a user and an
// action, are recorded one by one up to kRefusalBurst, which grows back by one an hour. The others
// are counted, and the count is recorded at intervals that double up to an hour. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/audit/entry.hpp"

namespace wardom::audit {

inline constexpr int kRefusalBurst = 20;
// Beyond so many sources, all others share one count.
inline constexpr std::size_t kMaxRefusalSources = 256;

class Throttle {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // False: it is counted instead.
  bool admits(const std::string& source, const Entry& entry, Time now);
  bool would_admit(const std::string& source, Time now) const;
  // The counts that are due, each as its last entry without a time. `all`: due or not.
  std::vector<Entry> take_counts(Time now, bool all = false);

 private:
  struct Source {
    Time rested{};  // when its whole burst will have grown back
    std::chrono::seconds interval{2};
    Time due{};
    std::uint64_t count{0};
    Entry last{};
  };
  // Empty for the shared count.
  std::string key_of(const std::string& source) const;

  std::map<std::string, Source> sources_;
};

}  // namespace wardom::audit
