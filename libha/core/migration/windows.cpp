#include "libha/core/migration/windows.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace wardom::core {
namespace {

constexpr std::array<std::string_view, 7> kDayNames{"mon", "tue", "wed", "thu",
                                                    "fri", "sat", "sun"};
constexpr std::uint8_t kEveryDay = 0x7f;
constexpr std::chrono::minutes kWholeDay = std::chrono::days{1};
// 1 January 1970 was a Thursday.
constexpr std::chrono::days kEpochWeekday{3};

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

std::optional<std::size_t> parse_weekday(std::string_view text) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  for (std::size_t day = 0; day < kDayNames.size(); ++day)
    if (std::ranges::equal(text, kDayNames.at(day), {}, lower)) return day;
  return std::nullopt;
}

// "Mon,Wed" or "Fri-Mon".
std::optional<std::uint8_t> parse_weekdays(std::string_view text) {
  unsigned days = 0;
  for (;;) {
    const auto comma = text.find(',');
    const auto range = text.substr(0, comma);
    const auto dash = range.find('-');
    const auto first = parse_weekday(range.substr(0, dash));
    const auto last =
        dash == std::string_view::npos ? first : parse_weekday(range.substr(dash + 1));
    if (!first || !last) return std::nullopt;
    for (auto day = *first; day != *last; day = (day + 1) % kDayNames.size()) days |= 1U << day;
    days |= 1U << *last;
    if (comma == std::string_view::npos) return static_cast<std::uint8_t>(days);
    text.remove_prefix(comma + 1);
  }
}

// "00:00" to "24:00".
std::optional<std::chrono::minutes> parse_time_of_day(std::string_view text) {
  if (text.size() != 5 || text[2] != ':' || std::ranges::count_if(text, is_decimal_digit) != 4)
    return std::nullopt;
  const auto number = [&](std::size_t at) { return (text[at] - '0') * 10 + (text[at + 1] - '0'); };
  const auto time = std::chrono::hours{number(0)} + std::chrono::minutes{number(3)};
  if (number(3) > 59 || time > kWholeDay) return std::nullopt;
  return time;
}

// As if the offset from UTC never changed.
Duration time_until_open_at(std::span<const TimeWindow> windows, std::chrono::seconds utc_offset,
                            WallTime now) {
  const auto within_week = [](std::chrono::milliseconds time) {
    constexpr std::chrono::weeks kWeek{1};
    return (time % kWeek + kWeek) % kWeek;
  };
  const auto since_monday = std::chrono::milliseconds{now.ms} + utc_offset + kEpochWeekday;
  auto least = Duration::max();
  for (const auto& window : windows)
    for (unsigned day = 0; day < kDayNames.size(); ++day) {
      if ((window.days & (1U << day)) == 0) continue;
      const auto opens = std::chrono::days{day} + window.opens;
      if (within_week(since_monday - opens) < window.length) return Duration::zero();
      least = std::min<Duration>(least, within_week(opens - since_monday));
    }
  return least;
}

}  // namespace

Result<TimeWindow> parse_time_window(std::string_view text) {
  const std::string example = "; write a window like \"Mon-Fri 22:00-06:00\"";
  if (text.size() > kMaxTimeWindowBytes)
    return failure("is longer than " + std::to_string(kMaxTimeWindowBytes) + " bytes" + example);
  TimeWindow window{kEveryDay, {}, kWholeDay};
  if (text.empty() || !is_decimal_digit(text.front())) {
    const auto space = text.find(' ');
    const auto days = parse_weekdays(text.substr(0, space));
    if (!days) return failure("does not begin with days (Mon to Sun) or with a time" + example);
    window.days = *days;
    if (space == std::string_view::npos) return window;
    text.remove_prefix(space + 1);
  }
  const auto dash = text.find('-');
  const auto opens = parse_time_of_day(text.substr(0, dash));
  const auto closes =
      dash == std::string_view::npos ? std::nullopt : parse_time_of_day(text.substr(dash + 1));
  if (!opens || !closes || *opens == kWholeDay)
    return failure("has no times of the form HH:MM-HH:MM, from 00:00 to 24:00" + example);
  if (*opens == *closes)
    return failure(
        "never opens, since it ends when it begins; give a later end, or \"00:00-24:00\" for the "
        "whole day");
  window.opens = *opens;
  window.length = *closes > *opens ? *closes - *opens : *closes + kWholeDay - *opens;
  return window;
}

Duration time_until_open(std::span<const TimeWindow> windows, const LocalClock& clock,
                         WallTime now) {
  if (windows.empty()) return Duration::zero();
  const auto& change = clock.next_change;
  if (change && now >= change->at) return time_until_open_at(windows, change->utc_offset, now);
  const auto wait = time_until_open_at(windows, clock.utc_offset, now);
  if (!change) return wait;
  const std::chrono::milliseconds until_change{change->at.ms - now.ms};
  if (std::chrono::duration_cast<std::chrono::milliseconds>(wait) < until_change) return wait;
  return until_change + time_until_open_at(windows, change->utc_offset, change->at);
}

}  // namespace wardom::core
