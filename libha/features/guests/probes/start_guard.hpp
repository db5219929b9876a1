// The last step before libvirt starts a guest here: a check by the guest's record
// (needs::start_refusal), and the takeover of its images on Ceph.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "libha/config/config.hpp"
#include "libha/core/member/member.hpp"
#include "libha/features/guests/needs/ceph_disks.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::daemon {

class StartGuard {
 public:
  // tell: is called by the thread that calls refusal().
  StartGuard(needs::Site site, const Config& config, HostId self,
             std::function<void(core::Note)> tell)
      : site_(std::move(site)), config_(config), self_(self), tell_(std::move(tell)) {}

  // By the loop's thread, after every turn: a claim stands in the table for a turn at least before
  // its start is ordered.
  void look(const core::Member& member);
  // By any thread; blocks.
  std::optional<std::string> refusal(GuestId guest, const std::string& xml);

 private:
  struct Claimed {
    GuestEntry entry;
    needs::FormerHolders holders;
  };

  [[nodiscard]] needs::FormerHolders former_holders(const core::Member& member,
                                                    const GuestEntry& entry) const;
  std::optional<std::string> take_over(const Claimed& claimed);

  const needs::Site site_;
  const Config& config_;
  const HostId self_;
  const std::function<void(core::Note)> tell_;
  std::uint64_t revision_{0};  // of the board, when the holders were looked up
  std::mutex mutex_;
  std::map<GuestId, Claimed> claimed_;
};

}  // namespace wardom::daemon
