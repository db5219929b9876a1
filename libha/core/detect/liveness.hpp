// Which hosts, boots and claims still count. Combines the evidence, the verdicts on the volume and
// the verdicts that this host has issued but not yet written. Decides nothing. One thread, pure.
#pragma once

#include "libha/core/detect/evidence.hpp"
#include "libha/core/detect/handed_back.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Liveness {
 public:
  // cell: this host's decision cell.
  Liveness(const Evidence& evidence, const Board& board, const OwnCell<Decision>& cell)
      : evidence_(evidence), board_(board), cell_(cell) {}

  void on_ready(const VolumeReady& ready) { own_ = {ready.incarnation, ready.epoch}; }
  void set_volume_ok(bool ok) { volume_ok_ = ok; }
  // Reads the daemon epochs in the slots. true: a daemon's exit may have ended some claims.
  bool poll_daemon_epochs(Instant now) { return handed_back_.look(evidence_, now); }

  // This host's boot and daemon; no incarnation until the volume is ready.
  const DaemonLife& own() const { return own_; }
  bool volume_ok() const { return volume_ok_; }

  // The newest known boot of a member.
  const Incarnation& newest_boot(HostId host) const;
  Judgement judgement(HostId host, Instant now) const;
  // A verdict names the member's newest boot, even if it is still being written.
  bool condemned(HostId host) const;
  // A verdict covers this boot, even if it is still being written.
  bool declared_dead(HostId host, const Incarnation& incarnation) const;
  // As far as is known here, the host still runs this boot and this daemon.
  bool is_current(HostId host, const Incarnation& incarnation, DaemonEpoch epoch) const;

  // The claim has no effect any more, whatever its host does. Only what is stored counts.
  bool ended(const Claim& claim) const;
  // The claim ended because its daemon exited before it started the guest.
  bool handed_back(const Claim& claim) const { return handed_back_.over(board_, claim); }
  // A live host has a claim on the guest, of any generation.
  bool owned(const GuestFacts& facts) const;
  // Wardom has to restart the guest: its host is dead, or has relinquished it.
  bool needs_host(const GuestFacts& facts) const;

 private:
  const Evidence& evidence_;
  const Board& board_;
  const OwnCell<Decision>& cell_;
  DaemonLife own_;
  HandedBack handed_back_;
  bool volume_ok_{false};
};

// The guest should run and Wardom starts it. Pacemaker requests the starts of its own guests.
bool kept_running_by_wardom(const GuestFacts& facts);

}  // namespace wardom::core
