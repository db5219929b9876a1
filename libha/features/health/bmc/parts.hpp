// What IPMI and Redfish have in common on the way to a core::Sample. Pure; any input.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include "libha/core/health/sample.hpp"

namespace wardom::health_bmc {

inline constexpr std::size_t kMaxEvidenceBytes = 200;
inline constexpr std::size_t kMaxRejected = 32;  // named in one sample

// A BMC's text as one line of valid UTF-8 of at most `max_bytes`.
std::string clean_text(std::string_view text, std::size_t max_bytes = core::kMaxPartNameBytes);
// Whether `text` contains one of `words`, which are in lower case, in any case.
bool mentions(std::string_view text, std::initializer_list<std::string_view> words);
// A short digest that is the same in every process.
std::string digest(std::string_view bytes);

// 0: no fault; 1: a warning; more: graver.
int gravity(core::Condition condition);
inline bool is_faulty(const core::Part& part) { return gravity(part.condition) > 0; }
// Never makes the condition lighter.
void worsen(core::Part& part, core::Condition condition, std::string_view says);
// For what cannot stop the host: a warning at most, and no critical limits.
void make_minor(core::Part& part);

void reject(core::Sample& sample, std::string_view what);
// Drops limits that cannot be meant. An absurd value is rejected, and makes the part unknown, or a
// warning if it has a fault.
void add_measure(core::Sample& sample, core::Part& part, core::Measure measure);
// What a temperature, fan or voltage sensor's name and place say of its meaning. After its measure.
void place_sensor(core::Part& part, bool at_intake, bool in_supply);

// Makes names unique, and keeps the sample within its limits.
void finish_sample(core::Sample& sample);

}  // namespace wardom::health_bmc
