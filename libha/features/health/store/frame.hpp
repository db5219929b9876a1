// How samples are laid out: a table for each tier, and in it a frame for each step and subject.
// Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/model/health.hpp"
#include "libha/features/health/query/query.hpp"

namespace wardom::health_store {

using health_query::Summary;

inline constexpr std::int64_t kHourSeconds = 3600;
inline constexpr std::int64_t kDaySeconds = 24 * kHourSeconds;

struct Tier {
  std::int64_t step_s;
  std::int64_t kept_s;   // of recording, whatever the wall clock has done
  std::int64_t block_s;  // it is forgotten in blocks of this length
};

// The finest first. Every reading goes into each.
inline constexpr std::array<Tier, 5> kTiers{{
    {1, kDaySeconds, kHourSeconds},
    {60, 3 * kDaySeconds, 3 * kHourSeconds},
    {600, 40 * kDaySeconds, kDaySeconds},
    {kHourSeconds, 400 * kDaySeconds, 8 * kDaySeconds},
    {kDaySeconds, 3660 * kDaySeconds, 64 * kDaySeconds},
}};

inline std::string table_of(const Tier& tier) { return "samples_" + std::to_string(tier.step_s); }

// A row's key is its time, and then its subject: this one or a guest's id. So new rows are
// appended, and a write touches few pages however many series there are.
inline constexpr std::int64_t kHostSubject = 0;
inline constexpr std::int64_t kSubjects = std::int64_t{1} << 28;
constexpr std::int64_t key_of(std::int64_t at_s, std::int64_t subject) {
  return at_s * kSubjects + subject;
}

// The series of a guest. An index here is stored, so entries are only appended.
struct GuestSeries {
  std::string_view name;
  std::string_view unit;
  std::optional<double> core::GuestLoad::* value;
};
inline constexpr std::array<GuestSeries, 6> kGuestSeries{{
    {"cpu", "CPUs", &core::GuestLoad::cpus},
    {"steal", "CPUs", &core::GuestLoad::steal},
    {"memory", "MiB", &core::GuestLoad::memory_mib},
    {"disk", "B/s", &core::GuestLoad::disk_bytes_per_second},
    {"disk_latency", "ms", &core::GuestLoad::disk_latency_ms},
    {"network", "B/s", &core::GuestLoad::network_bytes_per_second},
}};

struct FrameEntry {
  std::int64_t series{0};
  Summary summary{};
  friend bool operator==(const FrameEntry&, const FrameEntry&) = default;
};
// Sorted by series, each once.
using Frame = std::vector<FrameEntry>;

void add_to_frame(Frame& frame, const FrameEntry& entry);
// Whether a frame can hold the value.
bool is_storable(double value);

std::string encode_frame(const Frame& frame);
// nullopt: the bytes are no frame.
std::optional<Frame> decode_frame(std::string_view bytes);

}  // namespace wardom::health_store
