// Holds a claim back while this host may lack the guest's newest definition. Announcements go over
// the ring, which may still be forming anew when an assignment is read (decision 0071).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// For announcements that may be of other guests. With Corosync's default times, a ring of 16 hosts
// forms within this.
inline constexpr Duration kAnnouncementTimeout = std::chrono::seconds{30};

class AnnouncementGate {
 public:
  AnnouncementGate(const Evidence& evidence, const Board& board)
      : evidence_(evidence), board_(board) {}

  void tick(Instant now);
  // After tick().
  [[nodiscard]] bool admits(const Assignment& assignment, Turn& turn);
  // For a claim that is written although a host's announcements have not arrived in time.
  void warn_of_missed(const Assignment& assignment, Turn& turn) const;
  [[nodiscard]] Instant next_deadline() const { return waits_until_; }

 private:
  struct Shown {
    std::uint64_t digest{0};
    Instant awaited_until;
    bool matched{false};  // this host has had the same; the other's records may lag behind
  };
  // The record that it starts by; nullptr: none.
  [[nodiscard]] const Claim* record_for(const Assignment& assignment) const;
  [[nodiscard]] bool lacks_named(const Assignment& assignment) const;
  // By its beats; 0: it has none, or is not heard.
  [[nodiscard]] std::uint64_t digest_on(HostId host, Instant now) const;

  const Evidence& evidence_;
  const Board& board_;
  std::map<HostId, Shown> shown_;
  Instant waits_until_{Instant::never()};  // never: it waits for no host
  std::set<GuestId> held_back_;            // in this wait
};

}  // namespace wardom::core
