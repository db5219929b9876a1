// After an outage of the whole domain, leaves their share of the guests to hosts that are still
// coming up, for a bounded time (decision 0061). One thread, pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/liveness.hpp"
#include "libha/core/placement/placing.hpp"

namespace wardom::core {

class ColdStart {
 public:
  ColdStart(const Evidence& evidence, const Board& board, const Liveness& liveness,
            const Placing& placing)
      : evidence_(evidence), board_(board), liveness_(liveness), placing_(placing) {}

  // On every host, from its start: whatever shows that the domain has run on rules a cold start
  // out.
  void observe(Instant now);
  // Begins a placement round that has guests to place. Once guests have waited, the hosts in `fit`
  // are compared by the vCPUs that they have been given, since booting says nothing about load.
  void begin_round(const std::vector<Seeker>& seekers, std::vector<Candidate>& fit, Instant now);
  // Why a guest with this newest entry does not start on `target` yet.
  std::optional<StartHold> hold(const GuestEntry& entry, HostId target, Instant now);

  // Some host may still come up after the outage.
  bool awaits_hosts(Instant now) const;

 private:
  enum class Stage : std::uint8_t { possible, begun, over };
  struct Queued {
    Generation generation;  // from before the outage
    std::size_t rank{0};    // by priority
  };

  bool a_host_has_run_on() const;
  bool a_guest_has_run() const;
  void queue_guests();
  bool is_awaited(HostId host, Instant now) const;
  const Queued* find(const GuestEntry& entry) const;

  const Evidence& evidence_;
  const Board& board_;
  const Liveness& liveness_;
  const Placing& placing_;
  Stage stage_{Stage::possible};
  std::optional<Instant> first_observed_;
  Instant deadline_{};
  std::map<GuestId, Queued> queue_;
  MemberSet has_been_fit_;
  bool has_held_{false};
  // Of this round.
  std::size_t share_{0};  // so many of the queue may start
  std::string why_;
};

}  // namespace wardom::core
