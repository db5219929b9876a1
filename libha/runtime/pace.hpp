// How near the state volume and the links come to what makes a host suspect. For people alone,
// before it matters: nothing is decided by it. One thread.
#pragma once

#include <array>
#include <cstddef>
#include <optional>

#include "libha/core/base/by_host.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::runtime {

class Pace {
 public:
  // An acknowledged write of this host's own slot.
  void on_volume_write(Duration took);
  // The median of the newest kWrites: one that is held up is no slow store. nullopt: fewer yet.
  std::optional<Duration> volume_write() const;

  void on_beat(HostId from, Link link, Instant at);
  // The longest silence between two heartbeats within the last minute or two. nullopt: no two came.
  std::optional<Duration> longest_gap(HostId from, Link link, Instant now) const;

  static constexpr std::size_t kWrites = 31;

 private:
  struct Gaps {
    Instant last;
    Instant begun;  // of the minute that is under way
    std::optional<Duration> longest;
    std::optional<Duration> longest_before;  // in the minute before that
  };

  std::array<Duration, kWrites> writes_{};
  std::size_t count_{0};
  core::ByHost<std::array<std::optional<Gaps>, kLinks>> gaps_;
};

}  // namespace wardom::runtime
