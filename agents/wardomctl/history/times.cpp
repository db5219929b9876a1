#include "agents/wardomctl/history/times.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>

#include "libha/features/health/query/query.hpp"

namespace wardom::ctl::past {
namespace {

constexpr std::int64_t kMinuteMs = 60'000;
constexpr std::int64_t kHourMs = 60 * kMinuteMs;
constexpr std::int64_t kDayMs = 24 * kHourMs;

std::optional<std::int64_t> parse_as(const std::string& text, std::string_view format,
                                     std::int64_t now_ms) {
  auto parts = local_parts(now_ms / 1000);
  parts.tm_hour = parts.tm_min = parts.tm_sec = 0;
  const char* end = ::strptime(text.c_str(), std::string(format).c_str(), &parts);
  if (end == nullptr || *end != '\0') return std::nullopt;
  const int day = parts.tm_mday;
  const auto offset_s = parts.tm_gmtoff;
  parts.tm_isdst = -1;
  const std::int64_t at_s =
      format.ends_with("%z") ? ::timegm(&parts) - offset_s : std::mktime(&parts);
  if (parts.tm_mday != day || at_s < -kDayMs / 1000 || at_s > health_query::kLastSecond)
    return std::nullopt;
  return std::max<std::int64_t>(at_s, 0) * 1000;
}

}  // namespace

std::optional<std::int64_t> parse_length(const std::string& text) {
  constexpr std::int64_t kMost = 10'000'000;
  constexpr auto kUnits = std::to_array<std::pair<std::string_view, std::int64_t>>({
      {"s", 1000},
      {"m", kMinuteMs},
      {"min", kMinuteMs},
      {"h", kHourMs},
      {"d", kDayMs},
      {"w", 7 * kDayMs},
      {"y", 365 * kDayMs},
  });
  std::int64_t count = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), count);
  if (count <= 0 || count > kMost) return std::nullopt;
  for (const auto& [unit, ms] : kUnits)
    if (unit == read.ptr) return std::min(count * ms, health_query::kLastSecond * 1000);
  return std::nullopt;
}

std::optional<std::int64_t> parse_time(const std::string& text, std::int64_t now_ms) {
  if (text == "now") return now_ms;
  if (const auto ago = parse_length(text)) return std::max<std::int64_t>(now_ms - *ago, 0);
  for (const char* format : {"%Y-%m-%d", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M",
                             "%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M:%S%z", "%H:%M", "%H:%M:%S"})
    if (const auto at = parse_as(text, format, now_ms)) return at;
  return std::nullopt;
}

std::tm local_parts(std::int64_t at_s) {
  const auto seconds =
      static_cast<std::time_t>(std::clamp<std::int64_t>(at_s, 0, health_query::kLastSecond));
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  return parts;
}

std::string local_time(std::int64_t at_ms, const char* format) {
  const auto parts = local_parts(at_ms / 1000);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &parts)};
}

std::string iso_time(std::int64_t at_ms) {
  auto text = local_time(at_ms, "%Y-%m-%dT%H:%M:%S%z");
  return text.insert(text.size() - 2, ":");
}

std::string step_text(std::int64_t ms) {
  if (ms % kDayMs == 0) return std::to_string(ms / kDayMs) + " d";
  if (ms % kHourMs == 0) return std::to_string(ms / kHourMs) + " h";
  if (ms % kMinuteMs == 0) return std::to_string(ms / kMinuteMs) + " min";
  return std::to_string(ms / 1000) + " s";
}

}  // namespace wardom::ctl::past
