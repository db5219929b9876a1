// An NFSv4 server under the guests' images. It keeps a dead host's locks for its lease, and obeys a
// release whichever boot of that host holds locks by then. No machine answers a probe here.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "libha/core/model/nfs_locks.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

class Nfs {
 public:
  explicit Nfs(Domain& domain);

  void on_daemon_start(Host& host);
  // Before its QEMUs are gone.
  void on_power_off(const Host& host);
  // Its kernel mounts, which ends the locks of its earlier boot.
  void on_boot(const Host& host) { drop_locks(host); }
  void on_runs(const Host& host, GuestId guest);
  void release(Host& asker, const core::ReleaseLocks& order);
  [[nodiscard]] bool is_locked(GuestId guest) const;

  Duration lease{ms(20000)};
  bool refuses{false};
  // From the order to the request, and from there to its effect; nullopt: they are drawn.
  std::optional<Duration> sender_delay;
  std::optional<Duration> network_delay;

 private:
  struct StaleLock {
    HostId host;
    Time until;
  };
  void drop_locks(const Host& host);
  void take_effect(Host& victim);

  Domain& d_;
  Stream draw_;
  std::map<GuestId, StaleLock> stale_;
  std::map<HostId, std::set<GuestId>> started_protected_;  // in this boot
};

}  // namespace wardom::sim
