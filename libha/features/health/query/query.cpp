#include "libha/features/health/query/query.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <charconv>
#include <utility>

namespace wardom::health_query {
namespace {

namespace json = boost::json;

constexpr std::array<std::string_view, 3> kShown{"series", "points", "events"};
constexpr std::int64_t kMaxCount = std::int64_t{1} << 40;

double number_of(const json::value& value) {
  return value.is_number() ? as_stored(value.to_number<double>()) : 0;
}

std::int64_t within(const json::value& value, std::int64_t most) {
  return value.is_int64() ? std::clamp<std::int64_t>(value.get_int64(), 0, most) : 0;
}

}  // namespace

json::object to_json(const Query& query) {
  return {{"show", kShown.at(static_cast<std::size_t>(query.show))},
          {"about", query.about},
          {"since_ms", query.since_ms},
          {"until_ms", query.until_ms},
          {"series", query.series},
          {"points", query.points},
          {"step_ms", query.step_ms},
          {"after", query.after},
          {"before_ms", query.before_ms},
          {"before_id", query.before_id}};
}

Result<Query> query_from(const json::object& request) {
  std::string wrong;
  const auto text = [&](const char* key, std::string& target) {
    const auto* value = request.if_contains(key);
    if (value == nullptr) return;
    if (value->is_string() && value->get_string().size() <= kMaxNameBytes)
      target = value->get_string().subview();
    else
      wrong = '"' + std::string(key) + "\" must be a text of at most " +
              std::to_string(kMaxNameBytes) + " bytes";
  };
  const auto whole = [&](const char* key, std::int64_t least, std::int64_t most,
                         std::int64_t& target) {
    const auto* value = request.if_contains(key);
    if (value == nullptr) return;
    if (value->is_int64() && value->get_int64() >= least && value->get_int64() <= most)
      target = value->get_int64();
    else
      wrong = '"' + std::string(key) + "\" must be a whole number from " + std::to_string(least) +
              " to " + std::to_string(most);
  };
  constexpr auto kLastMs = kLastSecond * 1000;
  constexpr auto kAny = std::numeric_limits<std::int64_t>::max();
  Query query;
  std::string show;
  text("show", show);
  text("about", query.about);
  text("series", query.series);
  text("after", query.after);
  whole("since_ms", 0, kLastMs, query.since_ms);
  whole("until_ms", 0, kLastMs, query.until_ms);
  whole("points", 2, kMaxPoints, query.points);
  whole("step_ms", 0, kLastMs, query.step_ms);
  whole("before_ms", 0, kAny, query.before_ms);
  whole("before_id", 0, kAny, query.before_id);
  const auto* shown = std::ranges::find(kShown, show);
  if (shown == kShown.end()) wrong = R"("show" must be "series", "points" or "events")";
  if (wrong.empty() && query.until_ms <= query.since_ms)
    wrong = R"("until_ms" must be after "since_ms")";
  if (!wrong.empty()) return failure("in a request for history, " + wrong);
  query.show = static_cast<Show>(shown - kShown.begin());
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
