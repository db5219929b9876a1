// The keeper: one loop that beats, reads back, serves the daemon and never waits for the volume.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "agents/keeper/change_watch.hpp"
#include "agents/keeper/daemon_service.hpp"
#include "agents/keeper/hold_watch.hpp"
#include "agents/keeper/join_attempts.hpp"
#include "agents/keeper/setup_troubles.hpp"
#include "agents/keeper/stop_sequence.hpp"
#include "libha/core/lease/pulse.hpp"

namespace wardom::keeper {

inline constexpr std::size_t kMaxReadBacks = 2;

class Keeper {
 public:
  Keeper(Options options, Identity identity, RunLock lock);
  // Until SIGTERM or SIGINT (0), or until the heartbeat may not be kept (1).
  int run();

 private:
  // The volume, and the heartbeats on it.
  struct Running : JoinedVolume {
    using JoinedVolume::JoinedVolume;
    Instant next_beat{disk::raw_now()};
    Instant next_read_back{next_beat + timeout};
    std::size_t read_backs{0};  // in flight
    Pulse pulse{2 * timeout};
    std::optional<Instant> ask_at;  // unless the heartbeat has ended by then
    bool overdue{false};        // a heartbeat's time has come, and it waits for an answer
    Sequence acknowledged;      // newest heartbeat
    std::optional<Instant> failing_since;
    Sequence stranger;          // of an earlier incarnation, seen once; may be a late write
    std::optional<Instant> contested_until;  // another owner was found; then stop
  };
  // What the own slot, and the volume's first superblock, say some time after a write.
  struct ReadBack {
    disk::CellExtents slot;
    disk::VolumeNow volume;
    Sequence acknowledged;  // when the read was submitted
    Instant issued;
    bool wiped{false};
  };

  void wait(Instant until);
  Instant next_deadline() const;
  void tick(Instant now);
  void fatal(const std::string& why);

  void record_release(Instant now);
  bool over() const;
  void on_yielded(std::optional<Incarnation> yielded);
  bool begin_new_incarnation(Instant now);

  void take(JoinResult result);
  void close_volume(const std::string& why, Instant now);

  void beat_now();
  void beat(Instant now);
  void beaten(const disk::CellStore::Outcome& outcome, Instant submitted, LockVersion votes);
  void left(const disk::CellStore::Outcome& outcome);
  void beat_if_overdue();
  void ask_if_open(Instant now);
  void write_slot(const Slot& slot, disk::CellStore::Done done);
  void tell_heartbeat(Instant submitted, LockVersion votes);
  void idle_acknowledged(IdleGate::Stamp stamp);
  void mend_lost_writes(Instant now);
  void read_back(Instant now);
  void look_at_slot();
  void take(const ReadBack& back);
  void judge_read_back(const ReadBack& back);
  void judge_foreign(const wire::Extent& extent);
  bool rests_to_stop(Instant now);
  bool at_rest() const;
  bool reopen_if_due(Instant now);

  DaemonService::Actions daemon_actions();
  std::optional<std::string> refusal() const;
  bool awaits_volume() const;
  std::string why_no_volume() const;
  std::vector<wire::KeeperTrouble> troubles() const;
  void accept_survey();
  bool slot_is_steady() const;

  Options options_;
  Identity identity_;
  RunLock lock_;
  disk::Completions completions_;
  JoinAttempts joins_{options_, identity_, lock_, completions_,
                 [this](JoinResult result) { take(std::move(result)); }};
  // One read-back may be stuck while another asks whether the storage answers.
  disk::Lane read_backs_{"read-back", kMaxReadBacks, kMaxReadBacks};
  disk::Lane reads_{"read", 3, kMaxReads};
  Lease lease_{options_, identity_.boot_id, completions_};
  SetupTroubles setup_{options_, identity_.boot_id};
  RollbackGuard rollback_{options_};
  OwnCells cells_{options_, completions_, reads_, rollback_};
  DaemonService daemon_{options_, identity_.boot_id,
                        {lease_, cells_, reads_, completions_, rollback_}, daemon_actions()};
  ChangeWatch changes_;
  SurveyServer surveys_;
  HoldWatch hold_{options_, identity_.boot_id, {lease_, daemon_, surveys_, reads_, completions_},
                  [this] { beat_now(); }};
  StopSequence stop_{lease_, daemon_, cells_,
                     {[this] { return slot_is_steady(); }, [this] { beat_now(); }}};
  std::unique_ptr<Running> running_;
  // A new incarnation is to begin as soon as no I/O is under way, and by then.
  std::optional<Instant> renew_;
  LastingTrouble beat_trouble_, read_back_trouble_, release_trouble_;
};

}  // namespace wardom::keeper
