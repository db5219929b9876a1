// Shortens the two waits of totem for a node that is known to be dead (decisions 0022, 0031).
//
// How long totem waits for the consent of a node that is missing, before a ring forms without it:
// totem.consensus, 1.2 times the token's timeout unless corosync.conf says otherwise. corosync
// takes another value while it runs, and it counts for every ring that begins to form from then on.
//
// Shortened, it is half of the token's timeout. A node that lives answers within milliseconds; one
// that does not within half of the time for which the token may be late is left out of the ring,
// and Pacemaker has it fenced: less would hurt those that are slow just because another has died.
//
// Where corosync.conf sets totem.consensus, that stands. What was changed is marked in corosync's
// own memory (wardom.consensus), so the next wardomd undoes what one that was killed has left; with
// corosync itself both end.
//
// Before that totem waits for the token, which runtime.force_gather ends. In a corosync that
// gathers already the same key gives up everybody who has not answered yet, so it is set only where
// no join message was sent since the ring has formed, and long before any token's timer runs out.
//
// One thread with a connection of its own for each change: cmap does not answer while membership is
// being synchronised, and that waits for the quorum device's vote.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom {

inline constexpr std::chrono::milliseconds kHurryRetry{500};
// How long the destructor waits for a thread that a stopped corosync may hold for ever.
inline constexpr std::chrono::milliseconds kHurryStopLimit{1000};

class RingHurry {
 public:
  // Undoes what an earlier one has left, once corosync is there.
  // `watched`: this host's addresses on the networks that beats travel on. Nothing is gathered in a
  // ring with a link elsewhere: that may have failed with the dead, and knet needs time for that.
  RingHurry(HostId self, std::vector<std::string> watched);
  // Undoes what was changed, if corosync answers in time.
  ~RingHurry();
  RingHurry(const RingHurry&) = delete;
  RingHurry& operator=(const RingHurry&) = delete;

  // From any thread; never blocks. The last word counts.
  void shorten(bool on);
  // After shorten(true), from any thread; never blocks. `silent`: the token cannot have been lost
  // for longer. Tried once, and never where it is too late or corosync.conf sets the consensus.
  void gather(std::chrono::nanoseconds silent);
  // From any thread, whenever a ring has formed.
  void on_ring();
  // Begins what the destructor waits for.
  void begin_stop();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // shared with its thread, which may outlive this object
};

}  // namespace wardom
