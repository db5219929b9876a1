// What the judge's rules say of one reading, and the words that they share.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/core/model/health.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::core::judging {

// It becomes a finding once it was seen in `readings` readings in a row.
struct Symptom {
  Finding finding{};
  unsigned readings{2};

  Symptom& after(unsigned count);
  Symptom& by(Basis basis);
  Symptom& latched(bool is = true);
  Symptom& shared(bool may_be = true);
  Symptom& load_related();
};

// These rules repeat what a part says of itself, which is no new evidence after a `host clear`.
inline constexpr std::string_view kDriveFails = "drive-fails";
inline constexpr std::string_view kReadOnly = "read-only";
inline constexpr std::string_view kPartFails = "part-fails";
inline constexpr std::string_view kLinkDown = "link-down";
inline constexpr std::string_view kServiceDown = "service-down";
inline constexpr std::string_view kFanFailed = "fan-failed";  // above `watch`, it has worked
inline constexpr std::string_view kSupplyFailing = "supply-failing";
inline constexpr std::string_view kSupplyLost = "supply-lost";  // it has worked
inline constexpr std::string_view kSupplyUnused = "supply-unused";

// One sample under judgement.
struct Round {
  const HealthPolicy& policy;
  Now now;
  bool only{false};         // there is no earlier reading, and no later one
  bool from_bmc{false};     // BMCs glitch more than the kernel and the drives do
  bool from_drives{false};  // their own verdicts, which are read seldom
  std::vector<Symptom> symptoms{};

  // The result is valid until the next call.
  Symptom& say(Component component, std::string_view part, std::string_view rule, HealthState state,
               std::string what);
  Symptom& say(const Part& part, std::string_view rule, HealthState state, std::string what);
  // For how many readings a part must say something before the host is emptied for it.
  unsigned grave_readings() const { return from_bmc ? 4 : 2; }
};

inline bool is_supply_or_fan(Component component) {
  return component == Component::power || component == Component::fan;
}
// It warns, or worse.
bool complains(const Part& part);
// nullptr: it was not reported.
const Measure* measure_of(const Part& part, const Metric& metric);

// "Drive sda", "Fan 2": the beginning of a sentence.
std::string subject(Component component, std::string_view part);
std::string subject(const Part& part);
// " (SMART status FAILED)", or nothing.
std::string evidence(std::string_view says);
std::string number(double value);
// "1 uncorrected error", "2 uncorrected errors".
std::string counted(double count, std::string_view thing);
// "40 seconds", "12 minutes", "30 days".
std::string span_text(Duration span);
// Cut between characters.
std::string cut_to(std::string_view text, std::size_t bytes);

}  // namespace wardom::core::judging
