// The last check before libvirt starts a guest here (needs::start_refusal), by the guest's record.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "libha/core/member/member.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::daemon {

class StartGuard {
 public:
  StartGuard(needs::Site site, HostId self) : site_(std::move(site)), self_(self) {}

  // By the loop's thread, after every turn: a claim stands in the table for a turn at least before
  // its start is ordered.
  void look(const core::Member& member);
  // By any thread; blocks.
  std::optional<std::string> refusal(GuestId guest, const std::string& xml);

 private:
  const needs::Site site_;
  const HostId self_;
  std::mutex mutex_;
  std::map<GuestId, GuestEntry> claimed_;
};

}  // namespace wardom::daemon
