#include "libha/features/health/query/query.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace wardom::health_query {
namespace {

constexpr std::int64_t kMaxCount = std::int64_t{1} << 40;

Summary stored_summary(double min, double mean, double max, std::int64_t count) {
  return {as_stored(min), as_stored(mean), as_stored(max),
          std::clamp<std::int64_t>(count, 0, kMaxCount)};
}

}  // namespace

Result<void> check_period(const Query& query) {
  if (query.until_ms > query.since_ms) return success();
  return failure(R"(in a request for history, "until_ms" must be after "since_ms")");
}

Result<Query> query_from(const boost::json::object& request) {
  auto query = mapping::read<Query>(request);
  if (!query) return failure("in a request for history, " + query.error().message);
  if (const auto period = check_period(query.value()); !period) return period.error();
  return query;
}

std::int64_t round_step(std::int64_t least_s) {
  constexpr std::int64_t kDay = 86'400;
  // Each is a multiple of every shorter step in which samples are stored.
  for (const std::int64_t step :
       {1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 10'800, 21'600, 43'200})
    if (step >= least_s) return step;
  return (least_s + kDay - 1) / kDay * kDay;
}

void Summary::add(const Summary& other) {
  if (other.count == 0) return;
  if (count == 0) {
    *this = other;
    return;
  }
  const auto total = count + other.count;
  min = std::min(min, other.min);
  max = std::max(max, other.max);
  mean += (other.mean - mean) * static_cast<double>(other.count) / static_cast<double>(total);
  mean = std::max(min, std::min(mean, max));  // whatever rounding has done
  count = std::min(total, kMaxCount);
}

api::HistoryPoint point_entry(const Point& point) {
  const auto& of = point.summary;
  return {point.at_s, as_stored(of.min), as_stored(of.mean), as_stored(of.max), of.count};
}

Point point_from(const api::HistoryPoint& cells) {
  if (cells.size() < 5) return {};
  const auto* at_s = std::get_if<std::int64_t>(&cells[0]);
  const auto* count = std::get_if<std::int64_t>(&cells[4]);
  if (at_s == nullptr || count == nullptr) return {};
  const auto real = [&](std::size_t index) {
    return std::visit([](auto number) { return static_cast<double>(number); }, cells[index]);
  };
  return {std::clamp<std::int64_t>(*at_s, 0, kLastSecond),
          stored_summary(real(1), real(2), real(3), *count)};
}

api::HistorySeries series_entry(const std::string& name, const std::string& unit,
                                const Summary& summary) {
  const auto& [min, mean, max, count] = summary;
  return {name, unit, as_stored(min), as_stored(mean), as_stored(max), count};
}

Summary summary_of_entry(const api::HistorySeries& entry) {
  return stored_summary(entry.min, entry.mean, entry.max, entry.readings);
}

double as_stored(double value) {
  constexpr double kLargest = std::numeric_limits<float>::max();
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(),
                                     static_cast<float>(std::clamp(value, -kLargest, kLargest)));
  std::from_chars(digits.data(), written.ptr, value);
  return value;
}

std::span<const api::HistorySeries> listed_series(const api::History& answer) {
  if (const auto* list = std::get_if<std::vector<api::HistorySeries>>(&answer.series)) return *list;
  return {};
}

}  // namespace wardom::health_query
