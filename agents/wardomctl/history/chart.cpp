#include "agents/wardomctl/history/chart.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <optional>

#include "agents/wardomctl/history/times.hpp"

namespace wardom::ctl::past {
namespace {

using health_query::Summary;

constexpr int kChartRows = 12;
constexpr int kColumnsPerLabel = 11;
constexpr std::int64_t kSecondsPerDay = 86'400;

struct Glyphs {
  const char* range;
  const char* level;
  const char* upright;
  const char* rise_from;
  const char* rise_to;
  const char* fall_from;
  const char* fall_to;
  const char* value_axis;
  const char* value_tick;
  const char* corner;
  const char* time_axis;
  const char* time_tick;
};
constexpr Glyphs kUnicodeGlyphs{"░", "─", "│", "╯", "╭", "╮", "╰", "│", "┤", "└", "─", "┬"};
constexpr Glyphs kAsciiGlyphs{":", "*", ":", ":", "*", ":", "*", "|", "+", "+", "-", "+"};

std::string with_digits(double value, int digits) {
  constexpr double kAbbreviatedFrom = 1e5;
  std::string suffix;
  if (std::abs(value) >= kAbbreviatedFrom && std::abs(value) < 1e18)
    for (const char* next = "kMGTP"; std::abs(value) >= 1000; value /= 1000) suffix = *next++;
  if (std::abs(value) >= 9999.5) digits = std::max(digits, 5);
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.*g", digits, value + 0.0);
  return text.data() + suffix;
}

// Round values at equal distances, from below the least value to above the greatest.
struct ValueAxis {
  double bottom{0};
  double tick{0};
  int ticks{0};
  int rows_per_tick{0};

  [[nodiscard]] int top_row() const { return ticks * rows_per_tick; }
  [[nodiscard]] int row_of(double value) const {
    return static_cast<int>(
        std::clamp<double>(std::round((value - bottom) / tick * rows_per_tick), 0, top_row()));
  }
  [[nodiscard]] std::string label(int row) const {
    if (row % rows_per_tick != 0) return {};
    const int ticks_up = row / rows_per_tick;
    const double value = bottom + tick * ticks_up;
    return with_digits(std::abs(value) < tick / 1000 ? 0 : value, 7);
  }
};

ValueAxis value_axis(double least, double greatest) {
  if (greatest - least <= std::abs(greatest) * 1e-5) {
    const double margin = greatest == 0 ? 1 : std::abs(greatest) / 20;
    greatest += margin;
    if (least != 0) least -= margin;
  }
  for (double power = std::pow(10, std::floor(std::log10((greatest - least) / 6)));; power *= 10)
    for (const double factor : {1.0, 2.0, 5.0}) {
      const double tick = factor * power;
      const double first = std::floor(least / tick + 1e-6);
      const int ticks = std::max(1, static_cast<int>(std::ceil(greatest / tick - 1e-6) - first));
      if (ticks <= 6) return {first * tick, tick, ticks, kChartRows / ticks};
    }
}

// A point lasts until the next one, unless readings are missing between them.
std::vector<Summary> columns_of(const Curve& curve, int columns) {
  const auto length_ms = curve.until_ms - curve.since_ms;
  const auto column_at = [&](std::int64_t ms) {
    return std::clamp<std::int64_t>(ms - curve.since_ms, 0, length_ms - 1) * columns / length_ms;
  };
  const auto bridged_ms = curve.step_ms + curve.interval_ms * 3 / 2;
  std::vector<Summary> all(columns);
  for (std::size_t index = 0; index < curve.points.size(); ++index) {
    const auto from_ms = curve.points[index].at_s * 1000;
    const bool last = index + 1 == curve.points.size();
    const auto next_ms = last ? curve.until_ms : curve.points[index + 1].at_s * 1000;
    const auto to_ms = next_ms - from_ms <= bridged_ms ? next_ms : from_ms + curve.step_ms;
    const bool leads = index == 0 && from_ms - curve.since_ms <= curve.interval_ms;
    const auto first = leads ? 0 : column_at(from_ms);
    const auto end = to_ms >= curve.until_ms ? columns : std::max(column_at(to_ms), first + 1);
    for (auto column = first; column < end; ++column) all[column].add(curve.points[index].summary);
  }
  return all;
}

std::string cell_of(const std::vector<Summary>& columns, std::size_t column, int row,
                    const ValueAxis& axis, const Glyphs& glyphs, const Paint& paint) {
  const auto& here = columns[column];
  if (here.count == 0) return " ";
  const int to = axis.row_of(here.mean);
  const bool joined = column > 0 && columns[column - 1].count > 0;
  const int from = joined ? axis.row_of(columns[column - 1].mean) : to;
  if (row == to) return from == to ? glyphs.level : from < to ? glyphs.rise_to : glyphs.fall_to;
  if (&glyphs == &kUnicodeGlyphs) {
    if (row == from) return from < to ? glyphs.rise_from : glyphs.fall_from;
    if (row > std::min(from, to) && row < std::max(from, to)) return glyphs.upright;
  }
  return row >= axis.row_of(here.min) && row <= axis.row_of(here.max)
             ? paint(Colour::faint, glyphs.range)
             : " ";
}

// The round local time at which a column has a label. nullopt: it has none.
class TimeAxis {
 public:
  explicit TimeAxis(std::int64_t least_s) {
    for (const std::int64_t seconds :
         {1,    2,    5,    10,     15,     30,     60,     120,     300,     600,      900,
          1800, 3600, 7200, 10'800, 21'600, 43'200, 86'400, 172'800, 604'800, 1'209'600})
      if (seconds_ == 0 && seconds >= least_s) seconds_ = seconds;
    for (const std::int64_t months : {1, 2, 3, 6, 12, 24, 60, 120, 600, 2400, 12'000})
      if (seconds_ == 0 && months_ == 0 && months * 28 * kSecondsPerDay >= least_s)
        months_ = months;
  }

  // Of the round time that lies after the one time and up to the other; empty: none does.
  [[nodiscard]] std::string label(std::int64_t after_ms, std::int64_t up_to_ms) const {
    if (index(up_to_ms) <= index(after_ms)) return {};
    const auto parts = local_parts(up_to_ms / 1000);
    if (seconds_ == 0) return local_time(up_to_ms, months_ < 12 ? "%b %Y" : "%Y");
    const auto at_ms = (index(up_to_ms) * seconds_ - parts.tm_gmtoff) * 1000;
    const bool midnight = index(up_to_ms) * seconds_ % kSecondsPerDay == 0;
    return local_time(at_ms, midnight ? "%b %d" : seconds_ < 60 ? "%H:%M:%S" : "%H:%M");
  }

 private:
  [[nodiscard]] std::int64_t index(std::int64_t at_ms) const {
    const auto parts = local_parts(at_ms / 1000);
    if (seconds_ != 0) return (at_ms / 1000 + parts.tm_gmtoff) / seconds_;
    return ((parts.tm_year + 1900) * 12 + parts.tm_mon) / std::max<std::int64_t>(months_, 1);
  }

  std::int64_t seconds_{0};
  std::int64_t months_{0};
};

std::string time_lines(const Curve& curve, int columns, std::size_t margin, const Glyphs& glyphs) {
  const auto length_ms = curve.until_ms - curve.since_ms;
  const auto start_of = [&](int column) { return curve.since_ms + length_ms * column / columns; };
  const TimeAxis axis((length_ms * kColumnsPerLabel / columns + 999) / 1000);
  auto line = std::string(margin - 1, ' ') + glyphs.corner;
  std::string labels;
  for (int column = 0; column < columns; ++column) {
    const auto label = axis.label(start_of(column) - 1, start_of(column + 1) - 1);
    line += label.empty() ? glyphs.time_axis : glyphs.time_tick;
    const auto centre = margin + column;
    const auto place =
        std::min(centre - std::min(centre, label.size() / 2), margin + columns - label.size());
    if (!label.empty() && (labels.empty() || place > labels.size()))
      labels += std::string(place - labels.size(), ' ') + label;
  }
  return line + "\n" + labels + "\n";
}

}  // namespace

std::string short_number(double value) { return with_digits(value, 4); }

std::string draw_chart(const Curve& curve, Screen screen, const Paint& paint) {
  const auto& glyphs = screen.unicode ? kUnicodeGlyphs : kAsciiGlyphs;
  Summary all;
  for (const auto& point : curve.points) all.add(point.summary);
  const auto axis = value_axis(all.min, std::max(all.min, all.max));
  std::size_t label_width = 0;
  for (int row = 0; row <= axis.top_row(); ++row)
    label_width = std::max(label_width, axis.label(row).size());
  const auto margin = label_width + 2;
  const int width = std::max(screen.columns, 40) - 1 - static_cast<int>(margin);
  const auto columns = columns_of(curve, width);

  std::string out;
  for (int row = axis.top_row(); row >= 0; --row) {
    const auto label = axis.label(row);
    auto line = std::string(label_width - label.size(), ' ') + label + " " +
                (label.empty() ? glyphs.value_axis : glyphs.value_tick);
    for (std::size_t column = 0; column < columns.size(); ++column)
      line += cell_of(columns, column, row, axis, glyphs, paint);
    out += line.erase(line.find_last_not_of(' ') + 1) + "\n";
  }
  const bool gaps = std::ranges::contains(columns, 0, &Summary::count);
  const auto legend = std::string(glyphs.level) + " mean   " + glyphs.range + " min to max" +
                      (gaps ? "   blank: no data" : "");
  return out + time_lines(curve, width, margin, glyphs) + paint(Colour::faint, legend) + "\n";
}

}  // namespace wardom::ctl::past
