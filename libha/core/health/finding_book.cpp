#include "libha/core/health/finding_book.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace wardom::core::judging {
namespace {

constexpr int kRewordIntervals = 60;
constexpr int kRelapseIntervals = 8640;  // a day by default
constexpr unsigned kMissesAfterClear = 2;
constexpr std::string_view kClearedRule = "-cleared";
constexpr std::string_view kClearedWords = "; an operator has cleared this";
constexpr std::string_view kRelapseWords = "; this has come back soon after it ended";

bool is_standing(const Finding& finding) {
  constexpr std::array kRules{kDriveFails, kReadOnly,      kPartFails,  kLinkDown,    kServiceDown,
                              kFanFailed,  kSupplyFailing, kSupplyLost, kSupplyUnused};
  return std::ranges::contains(kRules, finding.rule);
}

}  // namespace

FindingBook::Key FindingBook::key_of(const Finding& finding) {
  return {finding.component, finding.part, finding.rule, finding.calls_for};
}

FindingBook::Key FindingBook::lowered_key_of(const Finding& finding) {
  return {finding.component, finding.part, finding.rule, HealthState::watch};
}

void FindingBook::enter(std::string_view source, const Round& round) {
  for (const Symptom& symptom : round.symptoms) note(source, symptom, round);
  for (auto it = entries_.begin(); it != entries_.end();) {
    Entry& entry = it->second;
    const bool missed = !std::exchange(entry.shown, false) && entry.source == source;
    if (missed) {
      entry.streak = 0;
      ++entry.misses;
    }
    const bool ends_at_once = entry.cleared || (entry.restored && !entry.finding.latched);
    const bool ends =
        missed && (!entry.entered || (ends_at_once && entry.misses >= kMissesAfterClear));
    it = ends ? entries_.erase(it) : std::next(it);
  }
}

void FindingBook::note(std::string_view source, const Symptom& symptom, const Round& round) {
  const auto lightest = entries_.find(lowered_key_of(symptom.finding));
  const bool lowered = lightest != entries_.end() && lightest->second.lowered;
  const Key key = lowered ? lightest->first : key_of(symptom.finding);
  if (!entries_.contains(key) && !make_room(symptom.finding.calls_for)) return;
  Entry& entry = entries_[key];
  if (std::exchange(entry.shown, true)) return;
  entry.source = source;
  entry.restored = false;
  entry.misses = 0;
  entry.streak = std::min(entry.streak + 1, symptom.readings);
  if (entry.streak < symptom.readings && !round.only) {
    if (!entry.entered) entry.finding.calls_for = symptom.finding.calls_for;
    return;
  }
  entry.seen = round.now.at;
  if (entry.entered && round.now.at - entry.worded < kRewordIntervals * round.policy.interval)
    return;
  const WallTime since = entry.entered ? entry.finding.since : round.now.wall;
  // Its cause may be the load that the evacuation takes away, and would bring back again and again.
  const bool relapse = !symptom.finding.latched &&
                       (entry.entered ? entry.finding.latched : evacuations_ended_.contains(key));
  entry.finding = symptom.finding;
  entry.finding.what = cut_to(symptom.finding.what,
                              kMaxFindingTextBytes - kClearedWords.size() - kRelapseWords.size());
  if (relapse) entry.finding.what += kRelapseWords;
  entry.finding.calls_for = std::get<HealthState>(key);
  entry.finding.latched = !lowered && (relapse || symptom.finding.latched);
  entry.finding.since = since;
  entry.worded = round.now.at;
  entry.entered = true;
}

bool FindingBook::make_room(HealthState state) {
  if (entries_.size() < kMaxBookEntries) return true;
  const auto lightest = std::ranges::min_element(
      entries_, {}, [](const auto& pair) { return pair.second.finding.calls_for; });
  if (lightest->second.finding.calls_for >= state) return false;
  entries_.erase(lightest);
  return true;
}

void FindingBook::interrupt(std::string_view source, const Round& round) {
  for (const Symptom& symptom : round.symptoms) note(source, symptom, round);
  for (auto& [key, entry] : entries_) {
    entry.shown = false;
    if (entry.source == source) entry.streak = 0;
  }
}

void FindingBook::forget(Component component, std::string_view part) {
  std::erase_if(entries_, [&](const auto& pair) {
    const auto& [key, entry] = pair;
    return std::get<Component>(key) == component && std::get<1>(key) == part &&
           !entry.finding.latched;
  });
}

void FindingBook::clear(WallTime up_to) {
  evacuations_ended_.clear();
  std::vector<Entry> failing;
  for (auto it = entries_.begin(); it != entries_.end();) {
    Entry& entry = it->second;
    bool ends = false;
    if (entry.entered && entry.finding.since <= up_to) {
      // Of a restored finding it is not known yet whether its part goes on saying it.
      const bool goes_on = entry.restored || entry.streak > 0 || entry.cleared;
      const bool falls = is_standing(entry.finding) && entry.misses == 0 &&
                         entry.finding.calls_for > HealthState::watch;
      if (falls) failing.push_back(entry);
      ends = falls || !goes_on || entry.finding.latched;
      entry.cleared = true;
    }
    it = ends ? entries_.erase(it) : std::next(it);
  }
  for (Entry& entry : failing) lower(std::move(entry));
}

void FindingBook::lower(Entry entry) {
  entry.cleared = entry.lowered = true;
  entry.finding.calls_for = HealthState::watch;
  entry.finding.latched = false;
  const Key key = key_of(entry.finding);
  entries_.insert_or_assign(key, std::move(entry));
}

void FindingBook::restore(const Finding& finding) {
  Entry entry{.finding = finding, .entered = true, .restored = true};
  if (finding.rule.ends_with(kClearedRule) && finding.what.ends_with(kClearedWords)) {
    entry.finding.rule.resize(finding.rule.size() - kClearedRule.size());
    entry.finding.what.resize(finding.what.size() - kClearedWords.size());
    if (make_room(HealthState::evacuating)) lower(std::move(entry));
  } else if (finding.latched || (is_supply_or_fan(finding.component) && is_standing(finding))) {
    if (make_room(finding.calls_for)) entries_.emplace(key_of(finding), entry);
  }
}

bool FindingBook::adopt(std::string_view source, const Part& part) {
  if (!is_supply_or_fan(part.component)) return false;
  const std::string name = cut_to(part.name, kMaxPartNameBytes);
  bool worked = false;
  for (auto& [key, entry] : entries_) {
    const Finding& finding = entry.finding;
    if (!entry.restored || finding.component != part.component || finding.part != name) continue;
    entry.source = source;
    const bool was_grave = entry.lowered || finding.calls_for > HealthState::watch;
    worked = worked || finding.rule == kSupplyLost || finding.rule == kSupplyFailing ||
             (finding.rule == kFanFailed && was_grave);
  }
  return worked;
}

Finding FindingBook::told(const Entry& entry) {
  Finding finding = entry.finding;
  if (entry.lowered) {
    finding.rule += kClearedRule;
    finding.what += kClearedWords;
  }
  return finding;
}

std::vector<Finding> FindingBook::findings(const HealthPolicy& policy, Instant now) {
  std::erase_if(evacuations_ended_, [&](const auto& pair) {
    return now - pair.second > kRelapseIntervals * policy.interval;
  });
  std::vector<Finding> found;
  for (auto it = entries_.begin(); it != entries_.end();) {
    Entry& entry = it->second;
    if (entry.entered && entry.seen == Instant{}) entry.seen = now;
    const bool stays = entry.streak > 0 || entry.finding.latched;
    const Duration lasts =
        policy.recover_after + (entry.source.empty() ? 2 * policy.disk_interval : Duration{});
    if (!stays && now - entry.seen >= lasts) {
      if (entry.entered && entry.finding.calls_for == HealthState::evacuating &&
          evacuations_ended_.size() < kMaxBookEntries)
        evacuations_ended_[it->first] = now;
      it = entries_.erase(it);
      continue;
    }
    if (entry.entered) {
      Finding finding = told(entry);
      // The entries of one rule follow each other, from the lightest to the gravest.
      if (!found.empty() && found.back().component == finding.component &&
          found.back().part == finding.part && found.back().rule == finding.rule) {
        finding.since = std::min(finding.since, found.back().since);
        found.pop_back();
      }
      found.push_back(std::move(finding));
    }
    ++it;
  }
  std::ranges::stable_sort(found, [](const Finding& a, const Finding& b) {
    return std::tie(a.calls_for, a.latched) > std::tie(b.calls_for, b.latched);
  });
  if (found.size() > kMaxFindings) found.resize(kMaxFindings);
  return found;
}

}  // namespace wardom::core::judging
