// This host's table on the state volume, and the incarnation under which it is written. Loads the
// table, holds the wanted content, and writes it whenever that has changed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// `from`: a GuestEntry or a GuestDefinition.
void copy_definition(GuestEntry& entry, const auto& from) {
  entry.xml = from.xml;
  entry.name = from.name;
  entry.memory_kib = from.memory_kib;
  entry.vcpus = from.vcpus;
  entry.needs = from.needs;
}

// Replaces the operator's settings of the guest, and nothing else.
inline void copy_policy(GuestEntry& entry, const GuestWishes& policy) {
  static_cast<GuestWishes&>(entry) = policy;
}

// Gives up ownership. Other hosts take this as proof that no QEMU of the guest is left here.
void mark_yielded(GuestEntry& entry, const std::string& why, WallTime now);

class OwnTable {
 public:
  OwnTable(const Evidence& evidence, Board& board) : evidence_(evidence), board_(board) {}

  // true: the table has to be loaded again, and whatever was in progress is void. That includes a
  // rise of the epoch, after which this daemon's own claims count as those of an earlier daemon.
  bool on_ready(const VolumeReady& ready, Instant now);
  // Adopts the table from a read issued after on_ready(). false: not yet; a read is requested.
  bool load(Turn& turn);
  // true: a write of this table was acknowledged.
  bool on_written(const CellWritten& written, Turn& turn);
  void on_offers(const HostOffers& offers) { offers_ = offers.names; }
  void on_missing(const HostMisses& misses, Instant now);
  void on_link_rates(const LinkRates& rates) { link_mib_ = rates; }
  void on_access(const StoreAccess& access) { access_ = access; }
  void on_owner_fence(const StorageFence& fence) { owner_fence_ = fence; }
  void on_trust(const MigrationTrust& trust) { trust_ = trust; }
  // Copies what these have reported into the table.
  void record_resources();
  // Updates lost_network().
  void age_missing(Instant now);
  // A network of the guest that has been down on this host for some time; nullptr: none.
  const std::string* lost_network(const GuestEntry& entry) const;
  // For however short a time.
  bool has_network_down(const GuestEntry& entry) const;
  // Rewrites, once, a table that is stored in a format level below the domain's.
  void keep_level(Level level);
  // Orders a write if the table has changed and none is in flight.
  void flush(Turn& turn);
  // Updates declared_dead() from the board.
  void check_verdict(Turn& turn);

  // After the lease has ended, other hosts have acted on the stored table, so changes that are not
  // written yet are dropped and the table is loaded again. false: a write is still in flight.
  bool begin_release(Instant now);
  // Since begin_release(), the stored table shows no guest of this incarnation.
  bool released_all() const;

  HostId self() const { return evidence_.self(); }
  const Board& board() const { return board_; }
  const VolumeReady& me() const { return me_; }
  bool loaded() const { return loaded_; }
  // A verdict names this incarnation.
  bool declared_dead() const { return declared_dead_; }

  const HostTable& content() const { return cell_.wanted(); }
  const std::vector<GuestEntry>& entries() const { return cell_.wanted().guests; }
  bool in_maintenance() const { return content().maintenance && content().maintenance->on; }
  // This host's QEMU accepts certificates of that HostTable::authority, or none is needed.
  bool trusts(const std::string& authority) const;
  const GuestEntry* find(GuestId guest) const;
  // Each call of these two begins a new revision, also where nothing is changed or found.
  HostTable& change() { return cell_.change(); }
  GuestEntry* change(GuestId guest);

  // Written by this incarnation.
  bool is_mine(const GuestEntry& entry) const { return entry.holder == me_.incarnation; }
  // This incarnation holds or claims the guest.
  bool owns(const GuestEntry& entry) const { return is_mine(entry) && is_active(entry.phase); }
  bool holds(const GuestEntry& entry) const {
    return entry.phase == GuestPhase::holding && is_mine(entry);
  }
  // nullptr: this incarnation does not hold the guest.
  const GuestEntry* find_held(GuestId guest) const;

  std::uint64_t revision() const { return cell_.revision(); }
  // The newest revision that is stored on the volume.
  std::uint64_t acknowledged() const { return cell_.acknowledged(); }
  bool settled() const { return cell_.settled(); }
  Sequence sequence() const { return cell_.sequence(); }

  Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  const Evidence& evidence_;
  Board& board_;
  VolumeReady me_;
  OwnCell<HostTable> cell_;
  bool loaded_{false};
  bool load_failed_{false};
  Instant reads_count_from_;
  Level rewritten_for_{kFirstLevel};
  bool releasing_{false};
  bool declared_dead_{false};
  // nullopt: not reported yet, so the stored lists stay.
  std::optional<std::vector<std::string>> offers_;
  std::optional<std::vector<std::string>> missing_;
  std::optional<LinkRates> link_mib_;
  std::optional<StoreAccess> access_;
  std::optional<StorageFence> owner_fence_;
  std::optional<MigrationTrust> trust_;
  struct NetworkDown {
    Instant since;
    bool lasts{false};
  };
  std::map<std::string, NetworkDown> networks_down_;  // by need
};

}  // namespace wardom::core
