// This host's part for guests on DRBD: which role each resource is to have, which hosts the record
// calls current, and the answers to DRBD's fence handler (decision 0095, test/models/drbd.pml).
//
// Only a guest's owner changes the record: its holder, or a host whose claim has passed the check.
// A handler succeeds only there, once a record that names this host alone is acknowledged.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/replication.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// Of one request of a handler, which then asks again.
inline constexpr Duration kFenceTimeout = std::chrono::seconds{10};

// Names another protected guest on one of its resources; empty: there is none.
std::string why_resource_is_shared(const Board& board, const GuestEntry& guest);

class Replicator {
 public:
  Replicator(const Evidence& evidence, const Board& board, OwnTable& table)
      : evidence_(evidence), board_(board), table_(table) {}

  void on_seen(const ResourcesSeen& seen) { seen_ = seen; }
  void on_fence(const FencePeer& request, Turn& turn);
  void on_table_reset();
  // This incarnation's guests are killed.
  void on_lease_ended();
  // Also without the volume.
  void expire(Turn& turn);
  // With the volume and the own table, after the claims of this tick.
  void tick(Turn& turn);

  struct Promotion {
    bool done{false};
    std::string refusal{};
  };
  // For a claim that has passed its check, until it is done or refused.
  Promotion promote(GuestId guest, bool accepts_old_copy, Turn& turn);
  [[nodiscard]] bool is_promoting(GuestId guest, Instant now) const;
  // The source of its migration has yielded it.
  void take_over(GuestId guest, Instant now);
  // Why `virsh start` of a guest that this host holds would fail or be wrong; empty: it would not.
  [[nodiscard]] std::string objection(const GuestEntry& own) const;

  // For the resources that protected guests have on this host.
  [[nodiscard]] ResourceOrders orders(Instant now) const;
  [[nodiscard]] Instant next_deadline() const;

 private:
  // A guest that this host holds, or whose claim has passed its check.
  struct Admitted {
    Generation generation;
    Instant since;
    bool owns{false};  // false: it arrives, and is still its source's
    // DRBD's word that both disks are in sync is no leftover from before another owner's last
    // write.
    bool trusts_sync{false};
    std::optional<Instant> promote_by{};
    bool forces{false};
    std::uint64_t recorded_by{0};  // the revision of the own table with its newest record
  };
  // A resource of a guest that this host has given up, until it is in that role and allows one
  // primary. The guest may be unprotected by then.
  struct Released {
    ResourceRole role;
    Instant since;
  };
  struct Fence {
    FencePeer request;
    Instant deadline;
    std::optional<std::uint64_t> revision{};  // of the own table that names this host alone
  };

  Admitted& admit(const GuestEntry& own, Instant now);
  [[nodiscard]] const Admitted* find_admitted(const GuestEntry& own) const;
  void release_ended(Instant now);
  void note_unused();
  [[nodiscard]] bool may_be_on_record(const std::string& resource) const;
  void follow(GuestId guest, Admitted& admitted, Turn& turn);
  // `known`: resources that the record is about from now on, besides those it has.
  void record(GuestId guest, std::vector<HostId> current, const std::vector<std::string>& known,
              Turn& turn);
  void note_copies(const GuestEntry& own, const std::vector<HostId>& current, Turn& turn) const;
  void record_resync(GuestId guest, const std::vector<ResourceState>& states, WallTime now);
  bool advance(Fence& fence, Turn& turn);
  [[nodiscard]] std::string why_not_fenced(const GuestEntry& user, const FencePeer& request) const;
  [[nodiscard]] bool awaits_target(const GuestEntry& own) const;

  // Of all its resources; empty: not all were seen since then.
  [[nodiscard]] std::vector<ResourceState> states_of(const GuestEntry& own, Instant since) const;
  [[nodiscard]] bool is_after_handlers(const GuestEntry& own) const;
  [[nodiscard]] Promotion progress(const GuestEntry& own, const Admitted& admitted,
                                   Instant now) const;
  [[nodiscard]] bool is_offered(const GuestEntry& incoming) const;
  [[nodiscard]] std::string why_not_primary(const GuestEntry& own) const;
  [[nodiscard]] ResourceOrder order_for(const GuestEntry& guest, Instant now) const;
  // The protected guests that have a resource on this host.
  [[nodiscard]] std::vector<const GuestEntry*> local_guests() const;
  // The same by the board alone.
  [[nodiscard]] const std::vector<GuestId>& recorded_here() const;

  const Evidence& evidence_;
  const Board& board_;
  OwnTable& table_;
  ResourcesSeen seen_;
  std::map<GuestId, Admitted> admitted_;
  std::map<std::string, Released> released_;
  // By resource: a revision of the own table from which on no entry uses it. None: one does.
  std::map<std::string, std::optional<std::uint64_t>> unused_from_;
  std::optional<Sequence> noted_table_;  // the stored own table whose resources are in there
  std::vector<Fence> fences_;
  std::map<std::string, Instant> handler_at_;  // by resource: its latest request
  bool lease_ended_{false};
  mutable std::vector<GuestId> recorded_here_;
  mutable std::uint64_t searched_revision_{0};  // the board's
};

}  // namespace wardom::core
