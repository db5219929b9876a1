// Which needs of the domain's guests this host does not meet: known before one of them is to start
// here. A thread of its own looks, since storage and libvirtd can hang. The loop's thread calls.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libha/core/member/member.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::daemon {

class NeedSight {
 public:
  explicit NeedSight(needs::Site site);
  ~NeedSight();  // does not wait for that thread
  NeedSight(const NeedSight&) = delete;
  NeedSight& operator=(const NeedSight&) = delete;

  void watch(const std::vector<core::GuestView>& guests);
  // For HostTable::missing, as of the last round.
  std::vector<std::string> missing() const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace wardom::daemon
