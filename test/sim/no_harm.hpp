// NoHarm: no keeper kills a guest for lack of the volume while its host is one of a majority of
// sound hosts, unless another host has been missing for M, or the guest has lost its own disks.
// Not even then while that majority lacks the volume too, or within M of an outage that it shared.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "libha/core/base/ids.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Fault;
struct Host;

class NoHarm {
 public:
  explicit NoHarm(Domain& domain) : d_(domain) {}

  void on_fault(const Fault& fault);
  void on_lock_value(DomainId domain, std::uint64_t directory);
  // The ladder kills a guest there.
  void on_kill(const Host& host, GuestId guest);

 private:
  struct Restart {
    Time ran_since;
    Time ends;
  };

  Time running_since(const Host& host) const;
  bool is_sound(const Host& host, Time since) const;
  void check_lone_kill(const Host& host, GuestId guest, Time written);
  bool takes_part(const Host& host, Time since) const;
  bool guardian_grants(const Host& host, GuestId guest, Time since) const;

  Domain& d_;
  Time domains_cut_until_{};
  std::map<HostId, Restart> restarts_;     // the last one
  std::map<HostId, Time> impaired_until_;  // by a fault that may keep it from asking or granting
  std::map<DomainId, std::pair<std::uint64_t, Time>> directories_;  // each with its last change
};

}  // namespace wardom::sim
