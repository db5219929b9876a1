// Finds every protected guest that should run and is not known to, whatever the cause, so that
// `status` never says "no problems" while one is down. Decides nothing.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "libha/core/member/member_views.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

class Target;

// A start, a stop or a hand-over is normal for so long.
inline constexpr Duration kNormalTransition = std::chrono::seconds{30};

// Nothing shows that the guests of a host in this state still run.
bool gives_no_sign_of_guests(HostState state);

// It has failed, and Pacemaker has not started it since.
bool has_failed_under_pacemaker(const GuestEntry& entry);

class DownGuests {
 public:
  DownGuests(const Board& board, const Target& target, HostId self)
      : board_(board), target_(target), self_(self) {}

  [[nodiscard]] bool is_due(Instant now) const { return now >= next_check_; }
  // Notes since when each guest has been down.
  void check(const std::vector<HostView>& hosts, Instant now);
  // Without `reads_volume` the records may be out of date, so only silence and libvirt count.
  [[nodiscard]] std::vector<DownGuest> list(const std::vector<HostView>& hosts, bool reads_volume,
                                            Instant now) const;

 private:
  [[nodiscard]] std::vector<DownGuest> all(const std::vector<HostView>& hosts) const;
  [[nodiscard]] std::optional<DownGuest::Kind> kind_of(const Claim& newest,
                                                       const HostView* host) const;

  const Board& board_;
  const Target& target_;
  HostId self_;
  std::map<GuestId, Instant> since_;
  Instant next_check_;
};

}  // namespace wardom::core
