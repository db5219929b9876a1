// Keeps a flood of refusals from filling the disk. Those of one source (a user, an action and
// perhaps a subject) are recorded one by one up to kRefusalBurst, which grows back by one an hour.
// The others are counted, and the count is recorded at intervals that double up to an hour. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "libha/features/audit/trail/entry.hpp"

namespace wardom::audit {

inline constexpr int kRefusalBurst = 20;
// Beyond so many subjects of one user and action, the others share one count.
inline constexpr std::size_t kMaxRefusalSubjects = 32;
// Beyond so many sources, users without a role share one count: one account can have many uids.
inline constexpr std::size_t kMaxRefusalSources = 256;

class Throttle {
 public:
  using Time = std::chrono::steady_clock::time_point;
  enum class By : std::uint8_t { action, subject };

  explicit Throttle(By by = By::action) : by_(by) {}

  // False: it is counted instead.
  bool admits(const Entry& entry, Time now);
  bool would_admit(const Entry& entry, Time now) const;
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
  // User, action, whether several subjects or users share it, and subject.
  using Key = std::tuple<std::string, std::string, bool, std::string>;
  Key key_of(const Entry& entry) const;

  By by_;
  std::map<Key, Source> sources_;
};

}  // namespace wardom::audit
