// How a host learns the GUIDs of all BMCs of its domain though it polls few of them: from its own
// sessions, and else from the beats of their pollers. It needs them all to see duplicates
// (docs/internals/decisions/0037). It reads or switches a BMC only in a session of its own, which
// tells the GUID first.
#pragma once

#include <cstdint>
#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class BmcGuids {
 public:
  BmcGuids(const MemberSettings& settings, Evidence& evidence)
      : settings_(settings), evidence_(evidence) {}

  void on_identified(const BmcIdentified& bmc, Instant now);
  void on_released(HostId host) { identified_.reset(evidence_.index_of(host)); }
  // polled: the BMCs that this host asks itself.
  void on_beat(const Beat& beat, const MemberSet& polled, Instant now);
  // Whose BMC's GUID the beat with that number carries; kNoHost: none.
  HostId to_announce(std::uint64_t beat_number) const;

  // Where no poller may tell this host the GUID of its own BMC, it asks in a short session.
  void ask_own_bmc(Turn& turn);
  void on_power(const PowerSeen& answer, Turn& turn);

 private:
  bool must_ask_own_bmc(Instant now) const;

  const MemberSettings& settings_;
  Evidence& evidence_;
  MemberSet identified_;  // in a session that is still open
  std::optional<Ticket> own_ask_;
  Instant own_due_{};
};

}  // namespace wardom::core
