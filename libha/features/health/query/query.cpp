#include "libha/features/health/query/query.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <charconv>
#include <utility>

#include "libha/base/json/mapping.hpp"

namespace wardom::health_query {
namespace {

namespace json = boost::json;

constexpr std::int64_t kMaxCount = std::int64_t{1} << 40;

double number_of(const json::value& value) {
  return value.is_number() ? as_stored(value.to_number<double>()) : 0;
}

std::int64_t within(const json::value& value, std::int64_t most) {
  return value.is_int64() ? std::clamp<std::int64_t>(value.get_int64(), 0, most) : 0;
}

}  // namespace

BOOST_DESCRIBE_ENUM(Show, series, points, events)
BOOST_DESCRIBE_STRUCT(Query, (),
                      (show, about, since_ms, until_ms, series, points, step_ms, after, before_ms,
                       before_id))

static void json_keys(mapping::Keys<Query>& keys) {
  keys.may_lack()
      .require(&Query::show)
      .limit({0, kMaxNameBytes}, &Query::about, &Query::series, &Query::after)
      .limit({0, kLastSecond * 1000}, &Query::since_ms, &Query::until_ms, &Query::step_ms)
      .limit({2, kMaxPoints}, &Query::points)
      .limit({.least = 0}, &Query::before_ms, &Query::before_id);
}

json::object to_json(const Query& query) { return mapping::write_object(query); }

Result<Query> query_from(const json::object& request) {
  auto query = mapping::read<Query>(request);
  if (query && query.value().until_ms > query.value().since_ms) return query;
  return failure("in a request for history, " +
                 (query ? R"("until_ms" must be after "since_ms")" : query.error().message));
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

json::array to_json(const Point& point) {
  const auto& of = point.summary;
  return {point.at_s, as_stored(of.min), as_stored(of.mean), as_stored(of.max), of.count};
}

Point point_from(const json::value& value) {
  const auto* cells = value.if_array();
  if (cells == nullptr || cells->size() < 5) return {};
  return {within(cells->at(0), kLastSecond),
          {number_of(cells->at(1)), number_of(cells->at(2)), number_of(cells->at(3)),
           within(cells->at(4), kMaxCount)}};
}

json::object series_entry(std::string_view name, std::string_view unit, const Summary& summary) {
  return {{"name", name},
          {"unit", unit},
          {"min", as_stored(summary.min)},
          {"mean", as_stored(summary.mean)},
          {"max", as_stored(summary.max)},
          {"readings", summary.count}};
}

Summary summary_of_entry(const json::value& entry) {
  return {number_of(field_at(entry, "min")), number_of(field_at(entry, "mean")),
          number_of(field_at(entry, "max")), within(field_at(entry, "readings"), kMaxCount)};
}

double as_stored(double value) {
  constexpr double kLargest = std::numeric_limits<float>::max();
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(),
                                     static_cast<float>(std::clamp(value, -kLargest, kLargest)));
  std::from_chars(digits.data(), written.ptr, value);
  return value;
}

const json::value& field_at(const json::value& of, std::string_view key) {
  static const json::value kNull;
  const auto* value = of.is_object() ? of.get_object().if_contains(key) : nullptr;
  return value == nullptr ? kNull : *value;
}

std::string text_at(const json::value& of, std::string_view key) {
  const auto& value = field_at(of, key);
  return value.is_string() ? std::string(value.get_string()) : std::string();
}

std::int64_t whole_at(const json::value& of, std::string_view key) {
  const auto& value = field_at(of, key);
  return value.is_int64() ? value.get_int64() : 0;
}

const json::array& list_at(const json::value& of, std::string_view key) {
  static const json::array kEmpty;
  const auto& value = field_at(of, key);
  return value.is_array() ? value.get_array() : kEmpty;
}

}  // namespace wardom::health_query
