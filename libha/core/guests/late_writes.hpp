// When the writes of a guest that has ended here can no longer reach its disks. Until then it must
// not start anywhere, so its yield, refusal or restart waits (decision 0032).
#pragma once

#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"

namespace wardom::core {

// The wait of one guest whose QEMU is gone.
struct WriteDrain {
  Instant gone;
  Instant next{gone};  // when to evaluate it again
  // Its end, less Evidence::stalled_for(). Known after the next own heartbeat.
  std::optional<Instant> until{};
};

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
  void on_storage_failed(Instant now) { storage_failed_ = now; }
  bool storage_failed_within(Duration time, Instant now) const {
    return storage_failed_ && now - *storage_failed_ < time;
  }

  // This host may still write for the guest after its end: one of its disks has failed or is
  // silent, or the keeper killed it while this host's heartbeats were late.
  bool possible(GuestId guest, Instant now) const;
  // The store for which a guest that has ended must wait before L_late even begins: this host has
  // writes queued for it, or it answers no host, and may have received some. nullptr: none.
  const DiskWait* awaited_store(GuestId guest) const;
  // Its stores have answered probes that began after its end, so none had begun to stall unnoticed.
  bool stores_answered(GuestId guest, Instant ended) const;
  // Advances the wait; true: it is over. Never true before an own heartbeat after `drain.gone`.
  // `writes_late`: possible() held at some time while the guest was being ended.
  bool drained(WriteDrain& drain, bool writes_late, Instant now) const;
  // `earliest`, or later if the keeper's kill or a storage failure may have left writes in flight.
  Instant restart_time(GuestId guest, Instant earliest) const;
  // For a guest that ended while nothing was known about its disks: L_late has passed since its
  // last activity and since the last storage failure.
  bool quiet_long_enough(GuestId guest, Instant now) const;

 private:
  const Evidence& evidence_;
  const OwnTable& table_;
  const LocalGuests& guests_;
  const KillList& kill_list_;
  const bool probes_stores_;
  std::optional<Instant> storage_failed_;
};

}  // namespace wardom::core
