// How the values of guest settings are spelt. A syntax has a `Value`, its `form`, and `parse` and
// `print`; an error of `parse` completes "KEY ". Pure.
#pragma once

#include <algorithm>
#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/api/policy/guest_settings.hpp"

namespace wardom::api {

// "started", "30s", "agent", "tcp:10.0.0.5:5432"
std::string to_text(const UpWhen& when);
std::optional<UpWhen> parse_up_when(std::string_view text);

namespace syntax {

using Json = boost::json::value;

struct Whole {
  using Value = std::int32_t;
  Value least;
  Value most;
  [[nodiscard]] ValueForm form() const { return {ValueForm::Kind::number, {}, least, most}; }
  [[nodiscard]] Result<Value> parse(const Json& given, const Directory& directory) const;
  static Json print(Value value, const Directory& /*directory*/) { return value; }
};

struct YesNo {
  using Value = bool;
  static ValueForm form() { return {ValueForm::Kind::flag}; }
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(Value value, const Directory& /*directory*/) { return value; }
};

// Which of the words it is.
Result<std::size_t> parse_choice(const Json& given, const std::vector<std::string>& words);

template <class Chosen>
struct Choice {
  using Value = Chosen;
  std::vector<std::pair<std::string, Value>> choices;

  [[nodiscard]] ValueForm form() const {
    ValueForm form{ValueForm::Kind::choice};
    for (const auto& choice : choices) form.choices.push_back(choice.first);
    return form;
  }
  [[nodiscard]] Result<Value> parse(const Json& given, const Directory& /*directory*/) const {
    const auto index = parse_choice(given, form().choices);
    if (!index) return index.error();
    return boost::outcome_v2::success(choices[index.value()].second);
  }
  // A stored value that no request can give has no word.
  [[nodiscard]] Json print(const Value& value, const Directory& /*directory*/) const {
    const auto found = std::ranges::find(choices, value, &std::pair<std::string, Value>::second);
    return found == choices.end() ? Json() : Json(found->first);
  }
};

template <class ItsValue, ValueForm::Kind kind>
struct Of {
  using Value = ItsValue;
  static ValueForm form() { return {kind}; }
};

// "none" is the empty one.
struct NameOrNone : Of<std::string, ValueForm::Kind::text> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

// Of groups or labels.
struct Names : Of<std::vector<std::string>, ValueForm::Kind::words> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

struct Hosts : Of<std::vector<HostId>, ValueForm::Kind::hosts> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

struct Guests : Of<std::vector<GuestId>, ValueForm::Kind::guests> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

struct SignOfStart : Of<UpWhen, ValueForm::Kind::text> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

// One that can be probed again and again, or "none".
struct SignOfLife : Of<UpWhen, ValueForm::Kind::text> {
  static Result<Value> parse(const Json& given, const Directory& directory);
  static Json print(const Value& value, const Directory& directory);
};

// In whole milliseconds.
struct TimeOrDefault : Of<std::optional<Duration>, ValueForm::Kind::text> {
  TimeOrDefault(Duration shortest, Duration longest) : least(shortest), most(longest) {}
  Duration least;
  Duration most;
  [[nodiscard]] Result<Value> parse(const Json& given, const Directory& directory) const;
  static Json print(const Value& value, const Directory& directory);
};

}  // namespace syntax
}  // namespace wardom::api
