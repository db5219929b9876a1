// What one source has read of a host at one time, raw: the judge cleans it. Data only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/health/metric.hpp"
#include "libha/core/model/health.hpp"

namespace wardom::core {

inline constexpr std::size_t kMaxSampleParts = 2048;
inline constexpr std::size_t kMaxSampleEvents = 256;

// What a part says of itself, or its controller of it.
enum class Condition : std::uint8_t {
  unknown,  // it has no opinion, or none that can be read
  ok,
  warning,
  predicts_failure,
  failed,   // also: critical, no carrier, read-only, does not answer
  no_feed,  // a supply without input
  absent,   // an empty slot
};

// The part's own thresholds.
struct Limits {
  std::optional<double> lower_critical{};
  std::optional<double> lower_warning{};
  std::optional<double> upper_warning{};
  std::optional<double> upper_critical{};
  friend bool operator==(const Limits&, const Limits&) = default;
};

struct Measure {
  Metric metric;
  double value{0};  // finite; what was not reported has no Measure
  Limits limits{};
  friend bool operator==(const Measure&, const Measure&) = default;
};

// What the loss of a part would do to the host.
enum class Need : std::uint8_t {
  unknown,
  none,       // neither the host nor its guests use it
  redundant,  // another part takes over: a mirrored disk, one leg of a bond, a supply with a spare
  essential,
};

struct Part {
  Component component{Component::host};
  std::string name{};    // unique in its source and component; valid UTF-8, no control characters
  std::string serial{};  // another one under the same name: the part was replaced
  std::string model{};
  Condition condition{Condition::unknown};
  std::string says{};  // the evidence for a condition other than ok, such as "SMART status FAILED"
  Need need{Need::unknown};
  bool inlet{false};  // a temperature of the air that enters the host
  std::vector<Measure> measures{};
  friend bool operator==(const Part&, const Part&) = default;
};

enum class FaultKind : std::uint8_t {
  other,
  corrected_error,
  error_limit,  // so many corrected errors that the firmware stops logging them
  uncorrected_error,
  fatal_error,  // a machine check, a fatal bus error
  thermal_trip,
  io_error,
  log_full,
};

// An entry of the BMC's event log or of the kernel's log. A source reports each entry once; after a
// restart or a reset of the BMC it may repeat some.
struct FaultEvent {
  Component component{Component::host};
  std::string part{};
  FaultKind kind{FaultKind::other};
  std::string id{};  // the same for a repetition of the entry, and for no other
  std::string text{};
  bool old{false};  // it was in the log when that was first read, so it may be years old
  friend bool operator==(const FaultEvent&, const FaultEvent&) = default;
};

// It holds all parts of its source: one that is left out has vanished.
struct Sample {
  std::string source{};  // "ipmi", "redfish", "smartctl", "edac", "network", "libvirt", ...
  // Why nothing could be read: what is wrong, where, and what to do. Its parts are then unknown.
  std::string failure{};
  bool absent{false};  // this host has no such source, which is no fault; `failure` says so
  std::vector<Part> parts{};
  std::vector<FaultEvent> events{};
  std::vector<GuestLoad> guests{};
  std::vector<std::string> rejected{};  // pieces of input that were cut short or absurd, each named
  friend bool operator==(const Sample&, const Sample&) = default;
};

}  // namespace wardom::core
