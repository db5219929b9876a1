// From silence to verdict. Polls the BMC of each silent host, powers it off where that is allowed,
// and issues the verdict once there is proof. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "libha/core/decider/fencing.hpp"
#include "libha/core/decider/power_off_policy.hpp"
#include "libha/core/decider/power_restorer.hpp"
#include "libha/core/decider/storage_fencer.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

class Investigator {
 public:
  // A verdict was issued, and its recovery begins.
  struct Death {
    HostId host;
    RecoveryId recovery;
  };
  using Boots = std::set<std::pair<HostId, Incarnation>>;

  Investigator(const Evidence& evidence, Board& board, OwnCell<Decision>& cell,
               const Liveness& liveness, const Fencing& fencing, StorageFencer& storage,
               PowerOffPolicy::HostLabels labels)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        fencing_(fencing),
        storage_(storage),
        policy_(evidence, board, cell, liveness, std::move(labels)),
        restorer_(evidence, board) {}

  void on_power(const PowerSeen& seen, Turn& turn);
  void on_power_off(const PowerOffTaken& taken, Turn& turn);

  // While this host holds the lock: investigates every host that is silent or to be fenced.
  [[nodiscard]] std::vector<Death> investigate_members(const Authority& authority, Turn& turn);
  // While it does not: investigates only the lock's owner. No verdict can be issued before the lock
  // is taken, so the candidates collect the proof, ballot with it, and the winner issues it.
  void investigate_owner(const LockView& lock, const Authority& authority, Turn& turn);
  // While it decides: verdicts that need no silence. They are on earlier boots of hosts that came
  // back before their BMC read off or while nobody decided, and on released or idle boots.
  [[nodiscard]] std::vector<Death> pronounce_ended_boots(bool armed, Turn& turn);
  // Copies the distrusted BMCs into the decision.
  void record_lying_bmcs();
  void record_observed_bmcs(Instant now);
  void power_on(const OperatorAsk& command, Turn& turn) { restorer_.on_command(command, turn); }
  void drop_inquiries() { inquiries_.clear(); }

  const std::map<HostId, Inquiry>& inquiries() const { return inquiries_; }
  // A silence is so recent that its slot should be read as often as possible.
  bool urgent(Instant now) const;
  // There is a fence request for the lock's owner, and it is in this host's split group.
  bool fences_owner(HostId owner, HostState state) const {
    return !lives_apart(state) && fencing_.wish(owner, state) != nullptr;
  }
  // The deciders' records of lying BMCs have been read since this host fell silent.
  bool knows_lying_bmcs(HostId silent) const;
  // Boots that hold guests according to the tables, and that no verdict covers.
  Boots boots_that_hold_guests() const;
  Instant next_deadline() const;
  // late_writes: L_late of the volume.
  std::vector<Problem> problems(Duration late_writes, Instant now) const;

 private:
  bool needs_inquiry(HostId host, HostState state, const Authority& authority, Instant now) const;
  bool verdict_due(HostId host, Instant now) const;
  std::optional<Death> inquire(HostId host, const OperatorAsk* fence, const Authority& authority,
                               Turn& turn);
  void open_inquiry(HostId host, Inquiry& inquiry, const OperatorAsk* fence, Turn& turn);
  void poll_bmc(HostId host, Inquiry& inquiry, Turn& turn);
  void consider_power_off(HostId host, Inquiry& inquiry, const OperatorAsk* fence,
                          const Authority& authority, Turn& turn);
  void consider_outlets(HostId host, Inquiry& inquiry, const OperatorAsk* fence,
                        const Authority& authority, Turn& turn);
  void consider_storage_fence(HostId host, Inquiry& inquiry, const Authority& authority,
                              Turn& turn);
  Death pronounce(HostId host, const Incarnation& incarnation, const ProofAbout& proof,
                  const Inquiry* inquiry, Turn& turn);
  bool ended_as_planned(HostId host, const Incarnation& boot, Proof proof) const;
  Duration bmc_reply_timeout() const;

  const Evidence& evidence_;
  Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  const Fencing& fencing_;
  StorageFencer& storage_;
  PowerOffPolicy policy_;
  PowerRestorer restorer_;
  std::map<HostId, Inquiry> inquiries_;
  bool polling_{false};                // the inquiries are being pursued
  Boots holding_boots_;                // boots_that_hold_guests(), cached
  std::uint64_t holding_boots_at_{0};  // the board's revision of that cache
};

}  // namespace wardom::core
