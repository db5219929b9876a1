// Polls the power state of the other hosts, takes the BMCs' answers into the evidence, and reports
// BMCs that do not answer, lie, or belong to another machine. If a host's BMC is not being polled
// when it dies, or is not trusted, its recovery waits for its lease.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/by_host.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/member/bmc_guids.hpp"
#include "libha/core/member/bmc_roster.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/outlet_poller.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Decider;

class BmcPoller {
 public:
  BmcPoller(const MemberSettings& settings, Evidence& evidence, const Board& board,
            Decider& decider);

  // The answer to a poll of this class or of the decider.
  void on_power(const PowerSeen& answer, Turn& turn);
  void on_outlets(const OutletAnswer& answer, Turn& turn) { outlets_.on_answer(answer, turn); }
  // The answer is not awaited, or is one more `on` of a host that is not being investigated.
  bool is_routine(const PowerSeen& answer) const;

  void on_identified(const BmcIdentified& bmc, Instant now) { guids_.on_identified(bmc, now); }
  void on_beat(const Beat& beat, Instant now) { guids_.on_beat(beat, open_, now); }

  // Before the decider's tick: chooses the BMCs to poll and releases the others. Returns `lock` as
  // the decider is to see it: only a poller of the owner's BMC asks about the owner.
  LockView plan(LockView lock, const BmcRoster::Standing& standing, Turn& turn);
  // After the decider's tick, whose own polls of this turn it tracks as well.
  void poll(const LockView& lock, bool may_act, Turn& turn);
  // Records this turn's power-offs and whom they have silenced, and reports each change of a BMC's
  // health once.
  void review(const LockView& lock, Turn& turn);
  Instant next_deadline() const {
    return std::min({next_poll_, roster_.next_deadline(), outlets_.next_deadline()});
  }
  // For the beat with that number.
  BmcSessions announcement(std::uint64_t beat_number) const;

  // A lying BMC that the leading decision, which all hosts read, does not list yet. Several take
  // turns, by the number of the beat that carries them.
  LyingBmc unrecorded_liar(std::uint64_t beat_number) const;
  void add_problems(std::vector<Problem>& list, const LockView& lock, Instant now) const;

 private:
  struct PendingPoll {
    HostId host;
    Instant sent;
  };
  struct Reported {
    bool disabled{false};
    bool distrusted{false};
    bool unresponsive{false};
  };

  void release(HostId host, Turn& turn);
  BmcIdentities::Finding describe_identity(HostId host) const;
  void review_identity(HostId host, Reported& reported, Turn& turn) const;
  void review_power_off(HostId host, Turn& turn);
  void review_trust(HostId host, Reported& reported, Turn& turn) const;
  void review_response(HostId host, Reported& reported, const LockView& lock, Turn& turn) const;
  std::optional<Duration> unresponsive_for(HostId host, const LockView& lock, Instant now) const;
  std::string unresponsive_text(HostId host, Duration duration) const;

  const MemberSettings& settings_;
  Evidence& evidence_;
  const Board& board_;
  Decider& decider_;

  BmcRoster roster_;
  BmcGuids guids_;
  MemberSet open_;    // whose BMCs were asked and not released since
  MemberSet failed_;  // of those: the last reading is unknown
  std::map<Ticket, PendingPoll> pending_;
  ByHost<Instant> due_;
  Instant next_poll_{Instant::never()};  // the earliest of `due_` that is this host's to make
  std::vector<Reported> reported_;       // by member
  OutletPoller outlets_;                 // read by the hosts that poll BMCs
  bool polls_{false};
};

}  // namespace wardom::core
