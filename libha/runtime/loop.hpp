// The loop: the one place that reads the clock and the one place that acts.
//
// turn(): take what has arrived -> decode -> core::Member::step for each -> tick -> carry out the
// orders, in the order in which core::Orders lists them. It runs on one thread; the owner calls
// turn() whenever wake was called or deadline() has come.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libha/core/member/member.hpp"
#include "libha/port/balance_planner.hpp"
#include "libha/port/nfs_servers.hpp"
#include "libha/port/outlets.hpp"
#include "libha/port/start_aborter.hpp"
#include "libha/port/stores.hpp"
#include "libha/runtime/device_rounds.hpp"
#include "libha/runtime/inbox.hpp"
#include "libha/runtime/key_change.hpp"
#include "libha/runtime/pace.hpp"
#include "libha/runtime/peer_clocks.hpp"
#include "libha/runtime/record_book.hpp"
#include "libha/wire/beat.hpp"
#include "libha/wire/ring_messages.hpp"
#include "libha/wire/table.hpp"

namespace wardom::runtime {

struct Clock {
  std::function<core::Now()> now;  // CLOCK_MONOTONIC_RAW and the wall clock
};

// The loop's hands. All outlive the loop.
struct Ports {
  port::Volume& volume;
  port::Beats& beats;
  port::Power& power;
  port::Ring& ring;
  port::Hypervisor& hypervisor;
  port::QuorumDevice& quorum;
  port::StartAborter& aborter;
  port::Outlets* outlets{nullptr};         // needed if a member has any
  port::BalancePlanner* planner{nullptr};  // without one, nothing is balanced
  port::Stores* stores{nullptr};           // without them, no storage is fenced
  port::NfsServers* nfs{nullptr};          // needed if a member publishes NFS clients
};

struct LoopEvents {
  std::function<void(const core::Note&, WallTime)> note;        // for the log
  std::function<void(const wire::StepMessage&)> step;           // a recovery's, to be kept
  std::function<void(const core::Reply&)> reply;                // to a local operator
  std::function<void(const port::ActDone&)> described;          // answers of describe()
  std::function<void(const std::vector<GuestId>&)> protected_;  // the list has changed
  // A host, or this one, asks about this host's corosync.conf; and what all have answered.
  std::function<void(const wire::DeviceAsk&)> device_asked;
  std::function<void(const DeviceRounds::Ended&)> device_round;
  // A member cannot reach a sink of reports and asks this host; and what came of asking one.
  std::function<void(const wire::ReportAsk&)> report_asked;
  std::function<void(const wire::ReportAnswer&)> report_answered;
  // For people alone, and optional: each beat that is no replay, and each report, the own too.
  std::function<void(const Beat&, Instant)> beat;
  std::function<void(const wire::HostReport&)> host_report;
  // Optional. Before a note of a recovery is told: may correct its time, and record other steps.
  std::function<void(core::Note&)> amend;
  // Another member passes a control request on; and a reply to one of this host (api/relay.hpp).
  std::function<void(const wire::RelayRequest&)> relay_request;
  std::function<void(const wire::RelayReply&)> relay_reply;
  // Optional: the course of this host's outgoing migrations.
  std::function<void(const core::MigrationEvent&)> migration;
  std::function<void(const core::MigrationProgress&)> migration_progress;
  // Optional. When it returns, the next daemon of this boot finds this journal (true), or none.
  std::function<bool(const core::BootJournal&)> journal;
};

struct LoopOptions {
  core::MemberSettings member;
  wire::Secret key{};
  std::optional<NextKey> next_key;  // while the key is changed
  KeyStore key_store;
  std::uint64_t run{0};  // drawn at each daemon start, not 0
};

// What was refused on the way in, by reason. For `status` and metrics.
struct Refusals {
  std::array<std::uint64_t, 7> beats{};  // by wire::BeatError
  std::uint64_t ring_messages{0};
  std::uint64_t cells{0};
};

class Loop {
 public:
  Loop(LoopOptions options, Clock clock, Ports ports, LoopEvents events);

  // What an earlier daemon has kept. Before the first turn.
  void remember(const wire::StepMessage& step) { book_.learn(step); }
  void recall(const core::BootJournal& journal);
  void turn(std::span<const Arrival> arrivals);
  // When turn() must run again although nothing arrived.
  Instant deadline() const {
    if (!own_inputs_.empty()) return Instant{};
    return std::min({member_.next_deadline(), keys_.deadline(), devices_.deadline()});
  }

  const core::Member& member() const { return member_; }
  const RecordBook& book() const { return book_; }
  const KeyChange& keys() const { return keys_; }
  // For an operator's wishes, and what the key store tells. turn() must run after each call.
  KeyChange& keys() { return keys_; }
  // For an operator's wishes. turn() must run after each call.
  DeviceRounds& devices() { return devices_; }
  // To all members: what the owner of the loop has to ask and to answer by itself.
  void say(const wire::RingMessage& message) { send_to_ring(message); }
  // On both links. One that is too large for that is dropped.
  void say_by_datagram(HostId to, const wire::RingMessage& message);
  // This run of the daemon, at its newest beat.
  wire::RelayAddress address() const { return {options_.member.self, options_.run, sequence_[0]}; }
  const Refusals& refusals() const { return refusals_; }
  const Pace& pace() const { return pace_; }
  // Steps are recorded by the time that most of them show.
  const PeerClocks& clocks() const { return clocks_; }
  // As the keeper told them last; empty while there is no connection to it.
  const std::vector<port::KeeperTroubles::Trouble>& keeper_troubles() const {
    return keeper_troubles_;
  }
  // What somebody beside the core has seen or done: for the log and for `why`, and for all hosts
  // where it is a recovery's step. The core is told nothing of it.
  void tell(const core::Note& note) { tell(note, clock_.now()); }
  // A step or a host's event for the book, the archive and all hosts, but not for the log.
  void record(wire::StepMessage step);
  core::Now now() const { return clock_.now(); }
  bool ring_send_failed() const { return ring_dropped_ > 0; }

 private:
  void take(const Arrival& arrival, core::Now now, core::Orders& orders);
  void take_cells(const port::ReadDone& done, core::Now now, core::Orders& orders);
  void take_datagram(const port::Datagram& datagram, core::Now now, core::Orders& orders);
  bool take_message(const port::Datagram& datagram, core::Now now, core::Orders& orders);
  void take_other_level(const port::Datagram& datagram, core::Now now, core::Orders& orders);
  void take_ring(const port::RingMessage& message, core::Now now, core::Orders& orders);
  core::CellSeen decode(Ticket ticket, const port::CellRead& read);
  void bind_journal(const Bits128& volume);
  void keep_journal(const core::Orders& orders, Instant now);
  void carry_out(core::Orders& orders, core::Now now);
  bool may_act() const;
  void write_records(const core::Orders& orders);
  void send_beat(const Beat& beat, const std::vector<BeatWord>& words, WallTime now);
  void act(const core::GuestAct& act);
  void tell(const core::Note& note, core::Now now);
  void change_keys(core::Now now);
  void ask_about_devices(core::Now now);
  void send_to_ring(const wire::RingMessage& message);
  void failed_write(Ticket ticket, Cell cell, const std::string& error);

  LoopOptions options_;
  Clock clock_;
  Ports ports_;
  LoopEvents events_;
  core::Member member_;
  KeyChange keys_;
  DeviceRounds devices_;
  core::Orders orders_;   // of this turn
  wire::Bytes datagram_;  // the last one sent: room for the next
  core::BootJournal journal_;
  std::optional<core::BootJournal> stored_journal_;
  bool journal_bound_{false};
  RecordBook book_;
  Refusals refusals_;
  Pace pace_;
  PeerClocks clocks_{options_.member.self};
  wire::TablePacker tables_;
  std::vector<port::KeeperTroubles::Trouble> keeper_troubles_;
  std::array<Sequence, kLinks> sequence_;
  std::uint32_t ballot_base_{0};
  std::size_t decision_capacity_{0};
  std::size_t table_capacity_{0};
  std::uint64_t progress_{0};
  std::uint64_t ring_dropped_{0};
  std::set<Ticket> acts_;  // of the core; other ActDone answers belong to operators' requests
  std::vector<core::Input> own_inputs_;  // what the loop itself has to tell the core next turn
  std::optional<std::vector<GuestId>> protected_;  // as told last
  std::uint64_t listed_{0};  // the board's revision from which the list was made
};

}  // namespace wardom::runtime
