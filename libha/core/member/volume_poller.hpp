// Reads the state volume: the members' slots into the evidence at a pace that follows the need, and
// the records (decisions, ballots, tables) that anybody has asked the board for. It therefore knows
// whether this host's view of the volume is recent enough to act on.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/member/read_scope.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// How often the records are reread of a host whose beats cannot announce its writes.
inline constexpr Duration kRereadInterval = std::chrono::seconds{2};

class VolumePoller {
 public:
  VolumePoller(Evidence& evidence, Board& board, const OwnLease& lease)
      : evidence_(evidence), board_(board), lease_(lease), timing_(evidence.timing()) {}

  // A connection to the keeper begins or ends: answers to earlier reads are ignored.
  void abandon_reads();
  // When the read under this ticket was issued; nullopt: no such read is awaited.
  std::optional<Instant> slot_read_issued(Ticket ticket) const;
  std::optional<Instant> record_read_issued(Ticket ticket) const;
  // The answer to the awaited read of the slots. delayed: it may have waited for this daemon to
  // resume after a stall, so it shows the volume as it was then. Returns whether it shows anything
  // but routine heartbeats.
  bool on_slots(const CellsRead& read, bool delayed, Instant now);
  // Records as they were read, for this poller or for the domain lock.
  void store_records(const CellsRead& read, Instant issued);
  // The awaited read of records has been answered and stored.
  void on_records_read(Instant now);

  // Chooses between watching the slots and reading them seldom. busy: a guest's start is under way
  // here, or the quorum device's vote waits for what the slots say.
  void set_pace(const LockView& lock, bool busy, Instant now);
  // These two ask the board for records that may have changed although no beat says so.
  // own_decision: the newest acknowledged write of this host's decision.
  void request_unannounced(const LockView& lock, Sequence own_decision, Instant now);
  void request_ballots(const LockView& lock, Instant now);
  // urgent: a silence has just begun, and its proof waits for the slots.
  void read_slots(bool urgent, Turn& turn);
  void read_records(Turn& turn);

  // The slots were read as recently as the present pace requires.
  bool reads_ok(Instant now) const;
  // A cell that is in doubt may only be waiting for its read, as after every write of its owner.
  bool doubt_may_pass() const;
  // This host has just begun to watch the slots, and its first read may still be under way: its
  // view is old, but nothing is wrong with the volume.
  bool catching_up(Instant now) const;
  // This host may not act, and not only because it has begun to watch the slots.
  bool has_failed(Instant now) const;
  bool has_read_slots() const { return slots_read_at_.has_value(); }
  bool watching() const { return watching_since_.has_value(); }
  // This host may decide and start guests: its lease allows that, and its reads complete.
  bool may_act(Instant now) const;
  // This host can time the silence of others: its reads complete, if slowly, and its own lease has
  // reached no stage of self-fencing.
  bool may_time(Instant now) const;

  Instant next_slot_read() const { return next_slot_read_; }
  Instant next_deadline() const;

 private:
  struct PendingRead {
    Ticket ticket;
    Instant issued;
  };

  bool is_notable(const CellSeen& slot, SlotNews news, Instant now) const;
  bool slot_may_tell_more(HostId host, Instant now) const;
  std::vector<HostId> members_with_news(Instant now) const;
  std::vector<HostId> slots_due(Instant now);
  bool decision_due(HostId host, Instant now) const;
  bool table_due(HostId host, Instant now) const;
  void want_some_ballots(Instant now);
  Duration sweep_time() const;

  Evidence& evidence_;
  Board& board_;
  const OwnLease& lease_;
  const Timing& timing_;

  ReadScope scope_{evidence_, board_};

  std::optional<PendingRead> slot_read_;
  std::optional<Instant> slots_read_at_;
  std::optional<Instant> watching_since_;  // nullopt: the slots are read seldom
  Instant next_slot_read_{};
  std::optional<Instant> whole_since_;  // nullopt: only some slots are read each time
  Instant next_slot_sweep_{};
  int whole_reads_due_{2};     // it takes two to see that a slot grows
  bool slots_readable_{true};  // the newest read found one

  std::optional<PendingRead> record_read_;
  std::vector<Cell> records_asked_;  // by that read
  Instant next_record_read_{};       // not before, so that an unreliable cell is not hammered
  int doubtful_reads_{0};            // in a row
  bool cut_short_{false};            // the newest read had no room for all wanted cells

  Instant next_reread_{};
  Instant next_ballot_read_{};
  Instant next_ballot_sweep_{};
  Instant next_scrub_{};
  std::size_t scrubs_{0};  // so far; selects the member whose decision is next
};

}  // namespace wardom::core
