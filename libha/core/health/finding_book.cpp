#include "libha/core/health/finding_book.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace wardom::core::judging {
namespace {

constexpr int kRewordIntervals = 60;
constexpr unsigned kMissesAfterClear = 2;
constexpr std::string_view kClearedRule = "-cleared";
constexpr std::string_view kClearedWords = "; an operator has cleared this";

bool is_standing(const Finding& finding) {
  return finding.rule == kDriveFails || finding.rule == kReadOnly || finding.rule == kPartFails;
}

}  // namespace

FindingBook::Key FindingBook::key_of(const Finding& finding) {
  return {finding.component, finding.part, finding.rule, finding.calls_for};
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
    const bool ends =
        missed && (!entry.entered || (entry.cleared && entry.misses >= kMissesAfterClear));
    it = ends ? entries_.erase(it) : std::next(it);
  }
}

void FindingBook::note(std::string_view source, const Symptom& symptom, const Round& round) {
  const Key key = key_of(symptom.finding);
  if (!entries_.contains(key) && !make_room(symptom.finding.calls_for)) return;
  Entry& entry = entries_[key];
  if (std::exchange(entry.shown, true)) return;
  entry.source = source;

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
  entry.finding = symptom.finding;
  entry.finding.what = cut_to(symptom.finding.what, kMaxFindingTextBytes - kClearedWords.size());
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
           (!entry.finding.latched || entry.cleared);
  });
}

void FindingBook::clear(WallTime up_to) {
  for (auto it = entries_.begin(); it != entries_.end();) {
    Entry& entry = it->second;
    bool ends = false;
    if (entry.entered && entry.finding.since <= up_to) {
      // Of a restored finding it is not known yet whether its part goes on saying it.
      const bool goes_on = entry.source.empty() || entry.streak > 0 || entry.cleared;
      ends = !goes_on || (entry.finding.latched && !is_standing(entry.finding));
      entry.cleared = true;
    }
    it = ends ? entries_.erase(it) : std::next(it);
  }
}

void FindingBook::restore(const Finding& finding) {
  Entry entry{.finding = finding, .entered = true};
  if (finding.rule.ends_with(kClearedRule) && finding.what.ends_with(kClearedWords)) {
    entry.finding.rule.resize(finding.rule.size() - kClearedRule.size());
    entry.finding.what.resize(finding.what.size() - kClearedWords.size());
    entry.finding.calls_for = HealthState::evacuating;
    entry.finding.latched = entry.cleared = true;
  }
  if (entry.finding.latched && make_room(entry.finding.calls_for))
    entries_.emplace(key_of(entry.finding), entry);
}

Finding FindingBook::told(const Entry& entry) {
  Finding finding = entry.finding;
  if (entry.cleared && finding.latched) {
    finding.rule += kClearedRule;
    finding.what += kClearedWords;
    finding.calls_for = HealthState::watch;
    finding.latched = false;
  }
  return finding;
}

std::vector<Finding> FindingBook::findings(const HealthPolicy& policy, Instant now) {
  std::vector<Finding> found;
  for (auto it = entries_.begin(); it != entries_.end();) {
    Entry& entry = it->second;
    if (entry.source.empty() && entry.seen == Instant{}) entry.seen = now;
    const bool stays = entry.streak > 0 || (entry.finding.latched && !entry.cleared);
    const Duration lasts =
        policy.recover_after + (entry.source.empty() ? 2 * policy.disk_interval : Duration{});
    if (!stays && now - entry.seen >= lasts) {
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
