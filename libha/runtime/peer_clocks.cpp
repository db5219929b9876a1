#include "libha/runtime/peer_clocks.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

namespace wardom::runtime {
namespace {

constexpr Duration kClockPeriod = std::chrono::seconds{3};
// An old reading is uncertain by this part of its age: twice the drift that a clock may have.
constexpr int kAgePerDrift = 50;
// Far from any overflow, whatever a beat holds.
constexpr std::int64_t kLatestWallMs = std::int64_t{1} << 52;

struct HostClock {
  HostId host;
  std::int64_t offset_ms;
  Duration age;
};

bool agree(const HostClock& one, const HostClock& other) {
  return std::abs(one.offset_ms - other.offset_ms) <=
         whole_ms(PeerClocks::kTolerance + (one.age + other.age) / kAgePerDrift);
}

}  // namespace

void PeerClocks::on_beat(HostId from, WallTime sent, Instant now) {
  if (sent.ms <= 0 || sent.ms > kLatestWallMs) return;
  const auto offset = sent.ms - whole_ms(now.since_boot);
  auto& peer = peers_.try_emplace(from, Reading{offset, offset, now}).first->second;
  if (now - peer.period_began >= kClockPeriod)
    peer = {offset, peer.offset_ms, now};
  else
    peer.offset_ms = std::max(peer.offset_ms, offset);
  peer.heard = now;
}

std::chrono::milliseconds PeerClocks::lead(HostId host, core::Now now) const {
  std::vector<HostClock> clocks{{self_, now.wall.ms - whole_ms(now.at.since_boot), {}}};
  for (const auto& [id, peer] : peers_)
    clocks.push_back({id, std::max(peer.offset_ms, peer.earlier_offset_ms), now.at - peer.heard});
  std::ranges::sort(clocks, {}, &HostClock::host);
  const auto asked = std::ranges::find(clocks, host, &HostClock::host);
  const auto support = [&](const HostClock& one) {
    return std::ranges::count_if(clocks, [&](const auto& other) { return agree(one, other); });
  };
  if (asked == clocks.end() || std::cmp_greater(2 * support(*asked), clocks.size())) return {};
  const auto& domain = *std::ranges::max_element(clocks, {}, support);
  return std::chrono::milliseconds{agree(*asked, domain) ? 0 : asked->offset_ms - domain.offset_ms};
}

}  // namespace wardom::runtime
