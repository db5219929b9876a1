// Which hosts write heartbeats: each slot is compared with what it was at the first call about it.
#pragma once

#include <map>

#include "libha/adapters/volume/disk/hold.hpp"

namespace wardom::volume_admin {

class SlotMotion {
 public:
  bool moves(const disk::Holder& host) {
    const auto first = first_.try_emplace(host.host, host.sequence).first;
    return first->second != host.sequence;
  }

 private:
  std::map<HostId, Sequence> first_;
};

}  // namespace wardom::volume_admin
