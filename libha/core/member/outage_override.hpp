// What an operator has said during an outage of the state volume, to stop a countdown. It cannot be
// recorded, so beats carry it: every host takes the newest serial. It ends with the outage.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OutageOverride {
 public:
  OutageOverride(const MemberSettings& settings, const Evidence& evidence, const OwnLease& lease)
      : settings_(settings), evidence_(evidence), lease_(lease) {}

  void recall(const BootJournal& journal, Instant now);
  void write(BootJournal& journal) const;

  void on_command(const OutageCommand& command, Turn& turn);
  void on_beat(const Beat& beat, Instant now);
  void tick(Instant now);

  // No host fences itself for the sake of a restart elsewhere.
  bool holds(Instant now) const { return now < hold_until_; }
  // The operator keeps that host off, so it judges nobody. That stands for its grant.
  bool stays_off(HostId host) const {
    return evidence_.has(host) && stays_off_.test(evidence_.index_of(host));
  }
  OverrideRecord record(Instant now) const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  bool in_force(Instant now) const { return holds(now) || stays_off_.any(); }
  bool outage_lasts(Instant now) const;
  std::string why_refused(const OutageCommand& command, Instant now) const;
  std::string sign_of_power(HostId host, Instant now) const;
  void end();
  void announce();

  const MemberSettings& settings_;
  const Evidence& evidence_;
  const OwnLease& lease_;

  std::uint64_t serial_{0};
  Instant hold_until_;
  MemberSet stays_off_;
  Instant outage_seen_;
};

}  // namespace wardom::core
