// The numbers that sources report of a part.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace wardom::core {

// A gauge is a level. A counter only grows, until it wraps or is reset; sources report it raw.
enum class MetricKind : std::uint8_t { gauge, counter };

// History stores a series by `name`, so a name is never changed.
struct Metric {
  std::string_view name;
  std::string_view unit;  // empty: a count
  MetricKind kind{MetricKind::gauge};
  friend constexpr bool operator==(const Metric& a, const Metric& b) { return a.name == b.name; }
};

namespace metric {

constexpr Metric gauge(std::string_view name, std::string_view unit = {}) {
  return {name, unit, MetricKind::gauge};
}
constexpr Metric counter(std::string_view name, std::string_view unit = {}) {
  return {name, unit, MetricKind::counter};
}

// Sensors.
inline constexpr Metric kTemperature = gauge("temperature", "C");
inline constexpr Metric kFanRpm = gauge("rpm", "RPM");
inline constexpr Metric kFanPercent = gauge("speed", "%");
inline constexpr Metric kVolts = gauge("volts", "V");
inline constexpr Metric kWatts = gauge("watts", "W");

// Memory, PCIe and processors.
inline constexpr Metric kCorrectedErrors = counter("corrected_errors");
inline constexpr Metric kUncorrectedErrors = counter("uncorrected_errors");  // PCIe: non-fatal
inline constexpr Metric kFatalErrors = counter("fatal_errors");
inline constexpr Metric kThrottles = counter("throttles");

// Drives. The ATA attributes are raw values, as Backblaze records them.
inline constexpr Metric kPowerOnHours = gauge("power_on_hours", "h");
inline constexpr Metric kSmart5 = gauge("smart_5");  // reallocated sectors
inline constexpr Metric kSmart10 = gauge("smart_10");
inline constexpr Metric kSmart12 = gauge("smart_12");
inline constexpr Metric kSmart187 = gauge("smart_187");  // reported uncorrectable errors
inline constexpr Metric kSmart188 = gauge("smart_188");
inline constexpr Metric kSmart189 = gauge("smart_189");
inline constexpr Metric kSmart196 = gauge("smart_196");
inline constexpr Metric kSmart197 = gauge("smart_197");          // pending sectors
inline constexpr Metric kSmart198 = gauge("smart_198");          // offline uncorrectable sectors
inline constexpr Metric kSmart199 = gauge("smart_199");          // CRC errors of the cable
inline constexpr Metric kMediaErrors = counter("media_errors");  // NVMe; SCSI: uncorrected errors
inline constexpr Metric kGrownDefects = gauge("grown_defects");  // SCSI
inline constexpr Metric kLifeUsed = gauge("life_used", "%");
inline constexpr Metric kSpare = gauge("spare", "%");

// Block devices, file systems and the state volume.
inline constexpr Metric kRequests = counter("requests");
inline constexpr Metric kRequestTime = counter("request_time", "ms");
inline constexpr Metric kLatency = gauge("latency", "ms");
inline constexpr Metric kUsed = gauge("used", "%");

// Network interfaces, and the beats on a link.
inline constexpr Metric kPackets = counter("packets");
inline constexpr Metric kErrors = counter("errors");
inline constexpr Metric kDrops = counter("drops");
inline constexpr Metric kCarrierChanges = counter("carrier_changes");
inline constexpr Metric kLoss = gauge("loss", "%");
inline constexpr Metric kJitter = gauge("jitter", "ms");

// Load: `used` of the parts "cpu" and "memory", and the pressure of those and of "io".
inline constexpr Metric kPressure = gauge("pressure", "%");

// Services: how often the process was found replaced, or not answering.
inline constexpr Metric kRestarts = counter("restarts");
inline constexpr Metric kHangs = counter("hangs");

}  // namespace metric

std::span<const Metric> all_metrics();
// nullptr: there is none of that name.
const Metric* metric_called(std::string_view name);

}  // namespace wardom::core
