// Which of two protected guests had a disk first. A guest that is off, and got a disk that another
// one writes, must not keep that one from starting. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/guests/disks/guest_disks.hpp"

namespace wardom::guestdisks {

class DiskSeniority {
 public:
  // All guests. A written disk that is new to its guest is junior to those of earlier calls.
  void note(const std::vector<GuestDisks>& guests);
  // The guests of the last note(), where those that are `off` only view such disks.
  std::vector<GuestDisks> applied(std::vector<GuestDisks> guests,
                                  const std::set<GuestId>& off) const;

 private:
  std::map<std::pair<GuestId, std::string>, std::uint64_t> since_;  // by source
  std::uint64_t notes_{0};
};

}  // namespace wardom::guestdisks
