// Whether a host that still has power may be switched off to prove it dead. One thread, pure.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/decider/inquiry.hpp"
#include "libha/core/detect/liveness.hpp"

namespace wardom::core {

// Power-offs for one silence: the first few with the short pause, then with the long one, since a
// BMC that takes no order now may recover later.
inline constexpr int kPowerOffTries = 3;
inline constexpr Duration kPowerOffPause = std::chrono::seconds{5};
inline constexpr int kPowerOffTriesAtMost = 60;
inline constexpr Duration kPowerOffLongPause = std::chrono::seconds{60};
// Hosts that fall silent together usually have a common cause. None of them is powered off for this
// long, so that people can look for it. Their deaths may still be proved in other ways.
inline constexpr Duration kStormHold = std::chrono::minutes{5};
// At most so many hosts are powered off within this window, not counting fence requests.
inline constexpr std::size_t kPowerOffsAtMost = 2;
inline constexpr Duration kPowerOffWindow = std::chrono::minutes{10};

// What this host may do about a silent one in this tick.
struct Authority {
  bool deciding{false};  // it may issue verdicts
  bool armed{false};
  HostId awaited_owner;  // the lock's owner, if taking the lock waits for its death
};

class PowerOffPolicy {
 public:
  using HostLabels = std::map<HostId, std::vector<std::string>>;

  PowerOffPolicy(const Evidence& evidence, const Board& board, const OwnCell<Decision>& cell,
                 const Liveness& liveness, HostLabels labels)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        labels_(std::move(labels)) {}

  // Why the host must not be powered off now, for people; empty: it may be.
  // requested: there is a fence request for it. at_outlets: what concerns only its BMC is left out.
  std::string objection(HostId host, const Inquiry& inquiry, bool requested,
                        const Authority& authority, Instant now, bool at_outlets = false) const;
  std::string wrong_bmc_objection(HostId host, bool requested) const;
  // Those objections that concern no power device, once why_not_due() has none.
  std::string hang_objection(HostId host, const Inquiry& inquiry, const Authority& authority,
                             Instant now) const;
  // Counts a power-off that nobody requested against kPowerOffsAtMost.
  void count_power_off(HostId host, Instant now) { powered_off_[host] = now; }
  // The lock or a guest waits for this host's death.
  bool death_awaited(HostId host, const Authority& authority) const;

 private:
  std::string own_objection(const Inquiry& inquiry, const Authority& authority) const;
  std::string silence_objection(HostId host, const Inquiry& inquiry, const Authority& authority,
                                Instant now) const;
  std::string storm_objection(HostId host, const Inquiry& inquiry, Instant now) const;
  std::vector<HostId> silent_with(HostId host, Instant now) const;
  std::string shared_labels(const std::vector<HostId>& hosts, Instant now) const;
  bool heard_by_a_peer(HostId host, Instant now) const;

  const Evidence& evidence_;
  const Board& board_;
  const OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  HostLabels labels_;
  std::map<HostId, Instant> powered_off_;  // the last unrequested power-off of each host
};

}  // namespace wardom::core
