// NoSilence: a protected guest that has been down or stalled for kLongestSilence is named on every
// host that can know it, and no host takes a guest for running whose own host has stopped.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "libha/core/base/ids.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct GuestTruth;
struct Host;

// Well below the minute that is promised, since a round's faults are shorter than that.
inline constexpr Duration kLongestSilence = ms(40000);

class NoSilence {
 public:
  explicit NoSilence(Domain& domain) : d_(domain) {}

  // Now, and once a second from now on.
  void begin();
  // It ran until now, though perhaps at no sample.
  void on_migrated(GuestId guest) { down_since_.erase(guest); }
  // Some guest is down, and not yet for so long that it has been checked.
  [[nodiscard]] bool awaits_check() const;

 private:
  struct HostTimes {
    Time ran{};       // when it last executed, or a late heartbeat of it landed
    Time impaired{};  // when its wardomd last lacked the volume or libvirt, or was a new one
    std::uint64_t daemon{0};
    Sequence heartbeat{};
  };

  void sample();
  void note_crash(const GuestTruth& guest);
  [[nodiscard]] bool is_informed(const Host& host, Duration time) const;
  [[nodiscard]] bool is_down(const GuestTruth& guest) const;
  [[nodiscard]] bool is_reported(const Host& asked, const GuestTruth& guest) const;
  void check_named(const Host& asked, const GuestTruth& guest);
  void check_silent_hosts(const Host& asked);

  Domain& d_;
  std::map<HostId, HostTimes> hosts_;
  std::map<GuestId, Time> down_since_;
  std::map<GuestId, const Host*> runners_;  // at the last sample, unless they were stopping it
  std::set<GuestId> crashed_;               // under Pacemaker, in sight of their host's wardomd
};

}  // namespace wardom::sim
