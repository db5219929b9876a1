#include "libha/features/health/linux/drive_json.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

std::optional<double> number_in(std::string_view text) {
  text = input::trim(text);
  if (text.starts_with("0x")) {
    const auto count = to_count(text.substr(2), 16);
    return count ? std::optional(static_cast<double>(*count)) : std::nullopt;
  }
  if (text.ends_with('%')) text.remove_suffix(1);
  // nvme-cli 2 groups the digits of its long counts by the locale.
  constexpr std::size_t kGroup = 3;
  const auto groups = split(text, ",.' ");
  const bool grouped = groups.size() > 1 && groups[0].size() <= kGroup &&
                       std::all_of(groups.begin() + 1, groups.end(),
                                   [](auto group) { return group.size() == kGroup; });
  std::string digits(text);
  if (grouped) std::erase_if(digits, [](char c) { return contains(",.' ", {&c, 1}); });
  return number_from<double>(digits);
}

std::ptrdiff_t gravity(core::Condition condition) {
  using core::Condition;
  constexpr std::array kOrder{Condition::unknown, Condition::ok, Condition::warning,
                              Condition::predicts_failure, Condition::failed};
  return std::ranges::find(kOrder, condition) - kOrder.begin();
}

}  // namespace

Node Node::operator[](std::string_view key) const {
  const auto* object = value_ != nullptr ? value_->if_object() : nullptr;
  const auto* member = object != nullptr ? object->if_contains(key) : nullptr;
  return member != nullptr ? Node(*member) : Node();
}

std::vector<Node> Node::elements() const {
  std::vector<Node> all;
  if (value_ != nullptr && value_->is_array())
    for (const auto& element : value_->get_array()) all.emplace_back(element);
  return all;
}

std::string_view Node::text() const {
  return value_ != nullptr && value_->is_string() ? std::string_view(value_->get_string()) : "";
}

std::optional<bool> Node::flag() const {
  if (value_ != nullptr && value_->is_bool()) return value_->get_bool();
  return std::nullopt;
}

std::optional<double> Node::number() const {
  if (value_ == nullptr) return std::nullopt;
  if (value_->is_object()) return (*this)["value"].number();
  const auto value = value_->is_number() ? value_->to_number<double>() : number_in(text());
  return value && std::isfinite(*value) ? value : std::nullopt;
}

std::string Node::shown() const {
  if (const auto value = number();
      value && std::abs(*value) <= kAnyCount.most && *value == std::floor(*value))
    return std::to_string(std::llround(*value));  // Boost would write 5.0 as 5E0
  return value_ != nullptr ? clean(boost::json::serialize(*value_)) : "missing";
}

Drive::Drive(core::Sample& sample, std::string name)
    : sample_(sample), part_{.component = core::Component::disk, .name = std::move(name)} {}

void Drive::says(core::Condition condition, const std::string& evidence) {
  constexpr std::size_t kMaxEvidenceBytes = 200;
  if (gravity(condition) < gravity(part_.condition)) return;
  const bool joins = condition == part_.condition && !part_.says.empty() && !evidence.empty();
  if (!joins && condition == part_.condition && evidence.empty()) return;
  if (!joins)
    part_.says = clean(evidence, kMaxEvidenceBytes);
  else if (part_.says.size() + evidence.size() < kMaxEvidenceBytes)
    part_.says += "; " + clean(evidence, kMaxEvidenceBytes);
  part_.condition = condition;
}

void Drive::absurd(std::string_view what, Node node) {
  doubtful_ = true;
  reject(sample_, part_.name + ": " + std::string(what) + " cannot be " + node.shown());
}

std::optional<double> Drive::number(std::string_view what, Node node, Range range) {
  if (!node) return std::nullopt;
  const auto value = node.number();
  if (value && *value >= range.least && *value <= range.most) return value;
  absurd(what, node);
  return std::nullopt;
}

void Drive::measure(const core::Metric& metric, std::optional<double> value, core::Limits limits) {
  if (value) part_.measures.push_back({metric, *value, limits});
}

void Drive::temperature(std::optional<double> celsius, Node limits) {
  if (celsius == 0) return;  // a drive without a sensor
  // Firmware fills limits that it does not have with 0, 255 and the like.
  const auto limit = [limits](const char* key) {
    constexpr Range kCredible{45, 125};
    const auto value = limits[key].number();
    return value && *value >= kCredible.least && *value <= kCredible.most ? value : std::nullopt;
  };
  core::Limits own{.upper_warning = limit("op_limit_max")};
  for (const auto* key : {"limit_max", "critical_limit_max", "drive_trip"})
    if (const auto critical = limit(key); critical && critical >= own.upper_warning)
      own.upper_critical = critical;
  measure(core::metric::kTemperature, celsius, own);
}

void Drive::power_on_hours(std::optional<double> hours) {
  // Some firmware counts minutes, or starts at a high number. The drive is none the worse for it.
  constexpr double kThirtyYears = 30 * 8766;
  if (hours >= 0 && hours <= kThirtyYears) measure(core::metric::kPowerOnHours, hours);
}

void Drive::finish() {
  if (doubtful_ && part_.condition == core::Condition::ok)
    part_.condition = core::Condition::unknown;
  sample_.parts.push_back(std::move(part_));
}

void judge_self_tests(Drive& drive, std::span<const SelfTest> tests) {
  bool short_passed = false;
  for (const auto& test : tests) {
    if (test.result == SelfTest::Result::passed && test.extended) return;
    if (test.result == SelfTest::Result::passed) short_passed = true;
    if (test.result != SelfTest::Result::failed || (short_passed && !test.extended)) continue;
    return drive.says(
        core::Condition::warning,
        "a self-test has failed" + (test.words.empty() ? "" : " (" + test.words + ")"));
  }
}

}  // namespace wardom::health_linux
