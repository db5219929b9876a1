#include "libha/runtime/pace.hpp"

#include <algorithm>

namespace wardom::runtime {
namespace {

// A host that was silent for longer was away: its links are not slow.
constexpr Duration kMinute = std::chrono::minutes{1};

}  // namespace

void Pace::on_volume_write(Duration took) { writes_[count_++ % kWrites] = took; }

std::optional<Duration> Pace::volume_write() const {
  if (count_ < kWrites) return std::nullopt;
  auto sorted = writes_;
  const auto middle = sorted.begin() + kWrites / 2;
  std::nth_element(sorted.begin(), middle, sorted.end());
  return *middle;
}

void Pace::on_beat(HostId from, Link link, Instant at) {
  auto& known = gaps_[from][static_cast<std::size_t>(link)];
  if (!known || at - known->last > kMinute) {
    known = Gaps{at, at, {}, {}};
    return;
  }
  auto& gaps = *known;
  const auto gap = at - gaps.last;
  gaps.last = at;
  if (at - gaps.begun > kMinute) {
    gaps.longest_before = gaps.longest;
    gaps.longest.reset();
    gaps.begun = at;
  }
  gaps.longest = std::max(gaps.longest.value_or(gap), gap);
}

std::optional<Duration> Pace::longest_gap(HostId from, Link link, Instant now) const {
  if (!gaps_.contains(from)) return std::nullopt;
  const auto& gaps = gaps_.at(from)[static_cast<std::size_t>(link)];
  if (!gaps || now - gaps->last > kMinute) return std::nullopt;
  return std::max(gaps->longest, gaps->longest_before);
}

}  // namespace wardom::runtime
