// The life of wardomd as the keeper sees it: its process, its epoch, and the record of both that a
// later keeper of this boot reads. The rules are DaemonLife's. The keeper's loop alone.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "agents/keeper/log.hpp"
#include "agents/keeper/peer_process.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/lease/daemon_life.hpp"

namespace wardom::keeper {

class DaemonWatch {
 public:
  struct Actions {
    std::function<void()> disconnect;  // it hung, and was killed
    std::function<void()> epoch_raised;
  };

  DaemonWatch(std::string run_dir, const Bits128& boot_id, Actions actions);

  // False: an earlier wardomd has not ended.
  bool greet(std::uint64_t run, std::int32_t pid, Instant now);
  void published(std::uint64_t progress, Instant now) { life_.published(progress, now); }
  void gone(Instant now) { life_.gone(now); }
  // Before a write or a start for it. False: a successor would not know of that, so it may not be.
  bool record_write();
  void tick(Instant now, Duration t_f, bool writes_settled);

  [[nodiscard]] const DaemonLife& life() const { return life_; }
  [[nodiscard]] std::int32_t pid() const { return process_.pid(); }

 private:
  bool keep(const DaemonLife::Record& record);

  std::string run_dir_;
  Bits128 boot_id_;
  Actions actions_;
  DaemonLife life_{DaemonLife::Record{}};
  PeerProcess process_;
  DaemonLife::Record kept_;
  LastingTrouble trouble_;
};

}  // namespace wardom::keeper
