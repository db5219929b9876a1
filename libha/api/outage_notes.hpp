// What `status` says beforehand of an outage of the state volume that this domain would not
// survive.
#pragma once

#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/member/member.hpp"

namespace wardom::daemon {

// Nothing where the file itself says `outage = "fence"` without a guardian: that was asked for.
inline std::vector<core::Problem> outage_notes(const Config& config,
                                               const std::vector<core::HostView>& hosts) {
  const auto cost = "an outage of the state volume longer than " +
                    wardom::to_text(config.timing.feed_window * 3 / 4) +
                    " kills all protected guests and resets their hosts";
  std::vector<core::Problem> notes;
  const bool guardians = std::ranges::any_of(
      config.domains, [](const DomainConfig& domain) { return domain.guardian != DomainId{}; });
  if (guardians)
    notes.push_back({"wardom.toml names a guardian, so " + cost, "state volume",
                     "`wardomctl volume hold --for 1h` before work on the storage; or remove every "
                     "`guardian`, and a dead domain's guests wait for its own hosts",
                     true});
  if (!config.volume.ride_out) return notes;
  for (const auto& host : hosts)
    if (host.judged.state == core::HostState::left) {
      const auto& name = config.find_host(host.host)->name;
      notes.push_back({"has left, and cannot grant: until it is back, " + cost, name,
                       "if it stays off for long: `wardomctl host confirm-dead " + name + "`",
                       true});
    }
  return notes;
}

}  // namespace wardom::daemon
