// What the keeper does for wardomd: admits one daemon, carries out its reads and writes, lists its
// starts, tells it its rights, and keeps what it wants published in the slot. The keeper's loop
// alone.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agents/keeper/cell_reads.hpp"
#include "agents/keeper/daemon_server.hpp"
#include "agents/keeper/daemon_watch.hpp"
#include "agents/keeper/guest_register.hpp"
#include "agents/keeper/idle_lease.hpp"
#include "agents/keeper/lease.hpp"
#include "agents/keeper/own_cells.hpp"
#include "libha/core/lease/vote_statement.hpp"

namespace wardom::keeper {

class DaemonService {
 public:
  struct Actions {
    // Why no daemon may connect now. There is always a reason while there is no volume.
    std::function<std::optional<std::string>()> refusal;
    // That reason ends when the volume answers.
    std::function<bool()> awaits_volume;
    std::function<std::string()> why_no_volume;
    std::function<std::vector<wire::KeeperTrouble>()> troubles;
    std::function<void()> beat_now;
    // The incarnation whose guests the daemon has all given up. nullopt: the daemon is gone.
    std::function<void(std::optional<Incarnation>)> yielded;
  };
  struct Parts {
    Lease& lease;
    OwnCells& cells;
    disk::Lane& reads;
    disk::Completions& completions;
    RollbackGuard& rollback;
  };

  DaemonService(const Options& options, const Bits128& boot_id, const Parts& parts,
                Actions actions);

  DaemonServer& server() { return server_; }
  [[nodiscard]] bool connected() const { return server_.session().has_value(); }
  void drop(const std::string& why) { server_.drop_daemon(why); }
  CellReads& reads() { return reads_; }
  [[nodiscard]] const CellReads& reads() const { return reads_; }
  IdleLease& idle() { return idle_; }
  [[nodiscard]] const GuestRegister& guests() const { return guests_; }
  [[nodiscard]] const DaemonLife& life() const { return watch_.life(); }
  [[nodiscard]] Instant next_deadline() const;

  // Sends the connected daemon what has changed.
  void tell_news(Instant now);
  void tell_heartbeat(Sequence acknowledged, Instant submitted, LockVersion votes);

  // The rest needs a volume.

  // Takes from the slot, as found, what an earlier keeper's daemon had published.
  void recall(const Joined& joined, const Identity& identity);
  // Drops a daemon that was told of another volume or incarnation.
  void on_joined();
  void watch(Instant now);
  // No write of a daemon is waiting, under way or in doubt.
  [[nodiscard]] bool writes_settled() const { return cells_.settled() && !idle_.has_deferred(); }
  // No guest is listed, and no write is under way.
  [[nodiscard]] bool holds_nothing() const;
  // The daemon's part of a heartbeat.
  void publish(Slot& slot) const;
  bool is_at_work() const { return view_.progress != 0 && !grants_only_; }
  [[nodiscard]] DomainId guardian() const { return guardian_.value_or(options_.guardian); }
  [[nodiscard]] const MajorityTerms& majority() const { return majority_; }
  // What the last daemon spoke, also an earlier keeper's; none: nobody knows of one.
  [[nodiscard]] std::optional<Levels> daemon_levels() const { return daemon_levels_; }

 private:
  DaemonServer::Handler handler();
  wire::KeeperMessage hello(const wire::Hello& hello, std::int32_t pid);
  [[nodiscard]] wire::ReadyMessage ready() const;
  [[nodiscard]] std::optional<wire::ReadyMessage> last_joined() const;
  void tell_rights(Session session);
  void tell_troubles(Session session);
  void take(Session session, wire::DaemonMessage message);
  void take_grants_only(Session session, wire::DaemonMessage message);
  void take_published(const wire::PublishRequest& request);
  void list_start(Session session, const wire::ListStartRequest& request);
  void note_list(const Result<void>& kept);
  void start_read(Session session, wire::ReadRequest request);
  void start_write(Session session, wire::WriteRequest request);

  const Options& options_;
  Bits128 boot_id_;
  const disk::CellCopies& copies_;
  Lease& lease_;
  OwnCells& cells_;
  Actions actions_;
  DaemonServer server_{handler()};
  CellReads reads_;
  IdleLease idle_;
  GuestRegister guests_;
  DaemonWatch watch_;
  LastingTrouble list_trouble_;

  std::optional<wire::ReadyMessage> told_;  // what the connected daemon believes
  std::optional<wire::RightsMessage> told_rights_;
  std::vector<wire::KeeperTrouble> told_troubles_;
  bool grants_only_{false};    // the connected daemon gets no access to the volume, and no epoch
  wire::PublishRequest view_;  // of the connected daemon; all zero without one

  // Of the last daemon, so that the next one can go on in an outage.
  MajorityTerms majority_;
  std::optional<DomainId> guardian_;
  std::vector<HostId> unasked_;
  std::optional<Levels> daemon_levels_;
  VoteStatement vote_;
};

}  // namespace wardom::keeper
