// The last signs of the other hosts, by boot, dated as early as they can have been. The core's
// evidence dates them as late as they can have been, as a proof needs, and forgets them when the
// host boots. The loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/features/timeline/history/own_stalls.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::history {

class PeerSigns {
 public:
  // previous_run: when the previous wardomd last watched them.
  PeerSigns(runtime::Loop& loop, const OwnStalls& stalls, std::optional<WallTime> previous_run)
      : loop_(loop), stalls_(stalls), previous_run_(previous_run) {}

  // More often than a host can boot.
  void look(core::Now now);
  // Corrects the time of a last sign, and adds to a verdict or a yield what has led to it.
  void amend(core::Note& note, core::Now now);

 private:
  struct Boot {
    std::optional<Instant> arrived;  // its last beat
    std::optional<Instant> heard;    // the same, as early as it can have been sent
    std::optional<Instant> wrote;    // its last disk heartbeat, at the earliest
    Instant wrote_by;                // and at the latest
    Instant read;                    // the slot still showed that one

    [[nodiscard]] std::optional<Instant> last_sign() const;
  };
  struct Suspicion {
    RecoveryId recovery;
    std::uint64_t boot{0};
    Instant since;
    Instant last_sign;
  };
  struct Peer {
    std::map<std::uint64_t, Boot> boots;  // the newest few, by the number of their incarnation
    std::optional<Suspicion> suspicion;
  };

  void update(HostId host);
  void end_suspicion(HostId host, Peer& peer, core::Now now);
  void explain_verdict(const core::Note& verdict, core::Now now);
  void explain_yield(const core::Note& yield, const Boot& boot, core::Now now);

  runtime::Loop& loop_;
  const OwnStalls& stalls_;
  std::optional<WallTime> previous_run_;
  std::map<HostId, Peer> peers_;
};

}  // namespace wardom::history
