#include "libha/features/loop_link.hpp"

#include <algorithm>

#include "libha/features/context.hpp"

namespace wardom::daemon {

std::string LoopLink::name(HostId host) const {
  return Names(config_, loop_.member()).host_text(host);
}

std::optional<wire::RelayAddress> LoopLink::peer(HostId host) const {
  const auto* member = loop_.member().evidence().find(host);
  if (!ring_up() || member == nullptr || !member->daemon_in_ring || !member->beats.newest)
    return std::nullopt;
  return wire::RelayAddress{host, member->beats.run, std::ranges::max(member->beats.sequence)};
}

}  // namespace wardom::daemon
