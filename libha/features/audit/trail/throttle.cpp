#include "libha/features/audit/trail/throttle.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace wardom::audit {
namespace {

constexpr std::chrono::seconds kRegrowth = std::chrono::hours{1};

}  // namespace

Throttle::Key Throttle::key_of(const Entry& entry) const {
  Key own{entry.user, entry.action, false, by_ == By::subject ? entry.subject : ""};
  if (sources_.contains(own)) return own;
  if (entry.role == "none" && sources_.size() >= kMaxRefusalSources) return {"", "", true, ""};
  Key shared{entry.user, entry.action, true, ""};
  const auto subjects = std::distance(sources_.lower_bound({entry.user, entry.action, false, ""}),
                                      sources_.lower_bound(shared));
  return std::cmp_less(subjects, kMaxRefusalSubjects) ? own : shared;
}

bool Throttle::would_admit(const Entry& entry, Time now) const {
  const auto found = sources_.find(key_of(entry));
  return found == sources_.end() || found->second.rested - now <= (kRefusalBurst - 1) * kRegrowth;
}

bool Throttle::admits(const Entry& entry, Time now) {
  const bool admitted = would_admit(entry, now);
  const auto key = key_of(entry);
  auto& state = sources_[key];
  if (admitted) {
    state.rested = std::max(state.rested, now) + kRegrowth;
    return true;
  }
  if (state.count == 0) state.due = now + state.interval;
  state.count += entry.count;
  state.last = cleaned(entry);
  state.last.unix_ms = 0;
  if (const auto& [user, action, shared, subject] = key; shared)
    state.last.detail = std::string("the last of these, which are of various ") +
                        (user.empty() ? "users and actions" : "subjects");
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
