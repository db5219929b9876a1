// Hysteresis and latching: when a symptom becomes a finding, and when that ends.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

inline constexpr std::size_t kMaxBookEntries = 512;  // the gravest are kept

class FindingBook {
 public:
  // All that a reading of `source` shows. What it showed before and shows no more begins to end.
  void enter(std::string_view source, const Round& round);
  // The source's parts cannot be read: nothing confirms what they showed, and nothing refutes it.
  // The round has what its log shows.
  void interrupt(std::string_view source, const Round& round);
  // The part was replaced. What is latched stays.
  void forget(Component component, std::string_view part);
  // Ends the findings that began by `up_to`. One that a part goes on saying falls to `watch`; any
  // other whose cause is still there ends as soon as that does.
  void clear(WallTime up_to);
  // Takes it back after a restart, if it is latched or cleared, or of a supply or a fan that fails.
  void restore(const Finding& finding);
  // `source` reports this part for the first time, and decides from now on whether what was
  // restored of a supply or a fan goes on. Whether that shows that the part has worked.
  bool adopt(std::string_view source, const Part& part);

  // The gravest first, at most kMaxFindings.
  std::vector<Finding> findings(const HealthPolicy& policy, Instant now);

 private:
  // A rule has an entry for each state that it calls for, so a finding steps down as it stepped up.
  using Key = std::tuple<Component, std::string, std::string, HealthState>;
  struct Entry {
    Finding finding{};
    std::string source{};  // empty: restored, and not seen since
    Instant seen{};
    Instant worded{};
    unsigned streak{0};  // readings in a row with the symptom
    unsigned misses{0};  // and without it
    bool entered{false};
    bool cleared{false};   // it ends as soon as its cause does
    bool lowered{false};   // by a clear, to `watch`: it stands for all states of its rule
    bool restored{false};  // and not shown since
    bool shown{false};     // by the reading that is being entered
  };

  static Key key_of(const Finding& finding);
  static Key lowered_key_of(const Finding& finding);
  static Finding told(const Entry& entry);
  void lower(Entry entry);
  void note(std::string_view source, const Symptom& symptom, const Round& round);
  bool make_room(HealthState state);

  std::map<Key, Entry> entries_{};
  std::map<Key, Instant> evacuations_ended_{};  // within the last day
};

}  // namespace wardom::core::judging
