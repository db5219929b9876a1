// Whether the disks of this host's running guests answer. Values only.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::core {

// A store that has not answered for so long.
struct DiskWait {
  // Where the guest's last writes are, from the least to the most lasting.
  enum class Writes : std::uint8_t {
    failed,  // the store answers with errors
    sent,    // with the server, or in a connection that is aborted when the guest ends
    queued,  // in this host's kernel, which delivers them whenever the store returns
  };
  std::string store;  // as every host names it
  Duration waited{};
  Writes writes{Writes::sent};
};
using DiskWaits = std::map<GuestId, DiskWait>;

// Replaces the last such input. It comes with each change, and every second while a guest waits.
struct DisksWaiting {
  // Each with its longest wait, from one second on; also those that have ended and are not yielded.
  DiskWaits guests;
  // They write to shared storage, none of which can be probed.
  std::set<GuestId> unwatched{};
  // Another host lacks the state volume, and each of its guests would wait here too.
  bool peers_guests{false};
  // Those of Member::ended_guests(), as given there, whose stores have all answered a later probe.
  std::map<GuestId, Instant> answered{};

  // nullptr: it does not wait.
  [[nodiscard]] const DiskWait* find(GuestId guest) const {
    const auto found = guests.find(guest);
    return found == guests.end() ? nullptr : &found->second;
  }
};

}  // namespace wardom::core
