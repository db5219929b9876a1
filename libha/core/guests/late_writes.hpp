// When the writes of a guest that has ended here can no longer reach its disks. Until then it must
// not start anywhere, so its yield, refusal or restart waits (decision 0032).
#pragma once

#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// The wait of one guest whose QEMU is gone.
struct WriteDrain {
  Instant ended;
  Instant gone{ended};  // L_late counts from here: later, if its stores were waited for
  Instant next{gone};   // when to evaluate it again
  // Its end, less Evidence::stalled_for(). Known after the next own heartbeat.
  std::optional<Instant> until{};
  bool probed{false};        // the state of its stores is known
  bool store_silent{false};  // to this host, when it was last evaluated
  // Since then each offer that it counts by stands in a table whose newest write is unread.
  std::optional<Instant> offers_in_doubt{};
};

// Another host's word that it reaches a guest's stores. stale: it could not withdraw it now.
enum class StoreOffer : std::uint8_t { none, stale, current };

class LateWrites {
 public:
  LateWrites(const Evidence& evidence, const OwnTable& table, const LocalGuests& guests,
             const KillList& kill_list, bool probes_stores = false)
      : evidence_(evidence),
        table_(table),
        guests_(guests),
        kill_list_(kill_list),
        probes_stores_(probes_stores) {}

  // The volume does not serve this host, so the guests' storage may not either.
  void on_storage_failed(Instant now) { storage_failed_ = unobserved_ = now; }
  bool storage_failed_within(Duration time, Instant now) const {
    return storage_failed_ && now - *storage_failed_ < time;
  }
  // Until now no wait was evaluated, although the storage may work: wardomd has stalled, or waits
  // for a newer read of the volume.
  void on_unobserved(Instant now) { unobserved_ = now; }
  bool unobserved_within(Duration time, Instant now) const {
    return unobserved_ && now - *unobserved_ < time;
  }

  // This host may still write for the guest after its end: one of its disks has failed or is
  // silent, or the keeper killed it while this host's heartbeats were late.
  bool possible(GuestId guest, Instant now) const;
  // Comes before drained() for a guest that has run here and may start elsewhere. true: its stores
  // have yet to answer a probe that began after its end, or one of them stalls and may still take a
  // write. Sets `writes_late` unless all have answered at once.
  bool awaits_stores(GuestId guest, WriteDrain& drain, bool& writes_late, Instant now) const;
  // Names the store that awaits_stores() waits for, if one stalls.
  void add_pending_write(const GuestEntry& own, std::vector<Problem>& list, Instant now) const;
  // Advances the wait; true: it is over. Never true before an own heartbeat after `drain.gone`.
  // `writes_late`: possible() held at some time while the guest was being ended.
  bool drained(WriteDrain& drain, bool writes_late, Instant now) const;
  // `earliest`, or later if the keeper's kill or a storage failure may have left writes in flight.
  Instant restart_time(GuestId guest, Instant earliest) const;
  // For a guest that ended while nothing was known about its disks: L_late has passed since its
  // last activity and since the last storage failure.
  bool quiet_long_enough(GuestId guest, Instant now) const;
  StoreOffer store_offer(HostId host, GuestId guest, Instant now) const;

 private:
  // This host has writes queued for it, or it answers no host, and may have received some.
  // nullptr: none.
  const DiskWait* awaited_store(GuestId guest, Instant now) const;
  bool has_certain_offer(GuestId guest, Instant now) const;
  bool stores_answered(GuestId guest, Instant ended) const;

  const Evidence& evidence_;
  const OwnTable& table_;
  const LocalGuests& guests_;
  const KillList& kill_list_;
  const bool probes_stores_;
  std::optional<Instant> storage_failed_;
  std::optional<Instant> unobserved_;
};

}  // namespace wardom::core
