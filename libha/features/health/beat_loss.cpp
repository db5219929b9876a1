#include "libha/features/health/beat_loss.hpp"

#include <algorithm>
#include <cstddef>

namespace wardom::daemon {

void BeatLoss::on_beat(const Beat& beat, Instant now) {
  auto& stream = streams_.at(static_cast<std::size_t>(beat.link))[beat.from];
  if (stream.run == beat.run && beat.sequence <= stream.sequence) return;
  if (stream.run == beat.run && now - stream.last <= outage_) {
    stream.sent += beat.sequence.value - stream.sequence.value;
    ++stream.received;
  }
  stream.run = beat.run;
  stream.sequence = beat.sequence;
  stream.last = now;
}

std::optional<double> BeatLoss::take(Link link) {
  constexpr std::uint64_t kLeastBeats = 50;
  auto& streams = streams_.at(static_cast<std::size_t>(link));
  if (std::ranges::none_of(streams, [](const auto& one) { return one.second.sent >= kLeastBeats; }))
    return std::nullopt;
  double least = 100;
  for (auto& [host, stream] : streams) {
    if (stream.sent >= kLeastBeats / 2)
      least = std::min(least, 100.0 * static_cast<double>(stream.sent - stream.received) /
                                  static_cast<double>(stream.sent));
    stream.sent = stream.received = 0;
  }
  return least;
}

}  // namespace wardom::daemon
