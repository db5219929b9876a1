#include "libha/audit/throttle.hpp"

#include <algorithm>
#include <utility>

namespace wardom::audit {
namespace {

constexpr std::chrono::seconds kRegrowth = std::chrono::hours{1};

}  // namespace

std::string Throttle::key_of(const std::string& source) const {
  return sources_.size() < kMaxRefusalSources || sources_.contains(source) ? source : "";
}

bool Throttle::would_admit(const std::string& source, Time now) const {
  const auto found = sources_.find(key_of(source));
  return found == sources_.end() || found->second.rested - now <= (kRefusalBurst - 1) * kRegrowth;
}

bool Throttle::admits(const std::string& source, const Entry& entry, Time now) {
  const auto key = key_of(source);
  auto& state = sources_[key];
  if (would_admit(key, now)) {
    state.rested = std::max(state.rested, now) + kRegrowth;
    return true;
  }
  if (state.count == 0) state.due = now + state.interval;
  state.count += entry.count;
  state.last = cleaned(entry);
  state.last.unix_ms = 0;
  if (key.empty()) state.last.detail = "the last of these, which are of various users and actions";
  return false;
}

std::vector<Entry> Throttle::take_counts(Time now, bool all) {
  std::vector<Entry> counts;
  for (auto& [key, source] : sources_) {
    if (source.count == 0 || (now < source.due && !all)) continue;
    counts.push_back(std::move(source.last));
    counts.back().count = std::exchange(source.count, 0);
    source.interval = std::min(2 * source.interval, kRegrowth);
  }
  std::erase_if(sources_,
                [&](const auto& one) { return one.second.count == 0 && one.second.rested <= now; });
  return counts;
}

}  // namespace wardom::audit
