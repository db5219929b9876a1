// Records what becomes of this host's disk heartbeat and lease: stalls, the keeper's kill and the
// coming reset. While the kill is near it also finds out which guests still complete disk requests,
// because their disks need not share the fate of the state volume. The loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "libha/port/volume.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::history {

class LeaseLog {
 public:
  // Asks how many disk requests a guest has completed. on_requests() takes the answer.
  using CountRequests = std::function<void(GuestId)>;
  LeaseLog(runtime::Loop& loop, CountRequests count_requests);

  void on_heartbeat(const port::HeartbeatDone& done, core::Now now);
  void on_rights(const port::Rights& rights, core::Now now);
  void on_volume_lost(const port::VolumeLost& lost, core::Now now);
  // Acknowledgements may still be waiting to be read.
  void on_daemon_stall(Instant now) { quiet_since_ = now; }
  // nullopt: libvirt does not tell.
  void on_requests(GuestId guest, std::optional<std::uint64_t> completed);
  void look(core::Now now);

  // This host gives up a guest in that recovery. Adds the loss of storage that has led to it, if
  // there is one.
  void explain(const RecoveryId& recovery, core::Now now);

 private:
  struct Disks {
    std::optional<Instant> asking;
    std::optional<std::uint64_t> completed;
    Instant counted;                // when `completed` was asked for
    std::optional<Instant> worked;  // a request completed after this; not recorded yet
  };

  void record_stall(core::Now now);
  void record_kill(core::Now now);
  void record_last_io(core::Now now);
  void count_requests(Instant now);

  runtime::Loop& loop_;
  HostId self_;
  Timing timing_;
  CountRequests count_requests_;
  std::optional<Instant> written_;  // when the newest acknowledged heartbeat was submitted
  Instant quiet_since_;
  bool without_volume_{false};
  std::optional<Instant> stalled_since_;
  std::optional<Instant> killed_for_;  // the stall that has ended the lease
  RecoveryId explained_;
  LeaseState lease_{LeaseState::none};
  Instant feed_until_;  // as of the last time at which the lease was held
  std::map<GuestId, Disks> disks_;
  Instant next_count_;
  Instant next_last_io_;
};

}  // namespace wardom::history
