#include "libha/api/policy/syntax.hpp"

#include <boost/json/array.hpp>
#include <boost/outcome/try.hpp>
#include <chrono>

#include "libha/base/text/join.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::api {

std::string to_text(const UpWhen& when) {
  switch (when.sign) {
    case UpSign::started:
      return "started";
    case UpSign::lasts:
      return std::to_string(when.number) + "s";
    case UpSign::agent:
      return "agent";
    case UpSign::port:
      break;
  }
  const bool v6 = when.address.contains(':');
  return "tcp:" + (v6 ? "[" + when.address + "]" : when.address) + ":" +
         std::to_string(when.number);
}

std::optional<UpWhen> parse_up_when(std::string_view text) {
  constexpr std::string_view kTcp = "tcp:";
  constexpr std::chrono::hours kMost{1};
  if (text == "started") return UpWhen{};
  if (text == "agent") return UpWhen{UpSign::agent, 0, {}};
  if (text.starts_with(kTcp)) {
    const auto at = parse_host_port(text.substr(kTcp.size()));
    const auto address = at ? canonical_address(at->host) : std::nullopt;
    if (!address || !at->port || *at->port == 0) return std::nullopt;
    return UpWhen{UpSign::port, *at->port, *address};
  }
  const auto time = parse_duration(text);
  if (!time || *time > kMost || *time < std::chrono::seconds{1}) return std::nullopt;
  return UpWhen{UpSign::lasts, static_cast<std::uint16_t>(whole_ms(*time) / 1000), {}};
}

namespace syntax {
namespace {

constexpr const char* kNameRule = "1 to 64 of A-Z a-z 0-9 . - _, with a letter or digit first";

// Empty: it is no text.
std::string word_in(const Json& given) {
  return given.is_string() ? std::string(given.get_string()) : std::string();
}

// Each once. `items`: what they are called.
template <class Item, class Find>
Result<std::vector<Item>> parse_list(const Json& given, const std::string& items, std::size_t most,
                                     const Find& find) {
  if (!given.is_array()) return failure("is a list of " + items);
  std::vector<Item> list;
  std::vector<std::string> seen;
  for (const auto& one : given.get_array()) {
    auto word = word_in(one);
    if (std::ranges::contains(seen, word)) continue;
    if (seen.size() == most) return failure("has more than " + std::to_string(most) + " " + items);
    BOOST_OUTCOME_TRY(auto item, find(word));
    if (!std::ranges::contains(list, item)) list.push_back(std::move(item));
    seen.push_back(std::move(word));
  }
  return list;
}

template <class Id, class Name>
Json print_list(const std::vector<Id>& ids, const Name& name_of) {
  boost::json::array names;
  for (const auto& id : ids)
    if (const auto name = name_of(id)) names.emplace_back(*name);
  return names;
}

Result<std::string> checked_name(const std::string& word) {
  if (is_rule_name(word)) return word;
  return failure("has \"" + word + "\"; give names of " + kNameRule);
}

}  // namespace

Result<Whole::Value> Whole::parse(const Json& given, const Directory& /*directory*/) const {
  const auto* number = given.if_int64();
  if (number != nullptr && *number >= least && *number <= most) return static_cast<Value>(*number);
  return failure("is a number from " + std::to_string(least) + " to " + std::to_string(most));
}

Result<bool> YesNo::parse(const Json& given, const Directory& /*directory*/) {
  if (!given.is_bool()) return failure("is true or false");
  return given.get_bool();
}

Result<std::size_t> parse_choice(const Json& given, const std::vector<std::string>& words) {
  const auto found = std::ranges::find(words, word_in(given));
  if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
  return failure("is " + alternatives(words));
}

Result<std::string> NameOrNone::parse(const Json& given, const Directory& /*directory*/) {
  const auto word = word_in(given);
  if (!is_rule_name(word)) return failure("is \"" + word + "\"; give none, or " + kNameRule);
  return word == "none" ? std::string() : word;
}

Json NameOrNone::print(const Value& value, const Directory& /*directory*/) {
  return value.empty() ? Json("none") : Json(value);
}

Result<Names::Value> Names::parse(const Json& given, const Directory& /*directory*/) {
  return parse_list<std::string>(given, "names", kMaxRuleWords, checked_name);
}

Json Names::print(const Value& value, const Directory& /*directory*/) {
  return boost::json::array(value.begin(), value.end());
}

Result<Hosts::Value> Hosts::parse(const Json& given, const Directory& directory) {
  return parse_list<HostId>(given, "names", kMaxDomainHosts,
                            [&](const std::string& word) -> Result<HostId> {
                              BOOST_OUTCOME_TRY(const auto name, checked_name(word));
                              return directory.host(name);
                            });
}

Json Hosts::print(const Value& value, const Directory& directory) {
  return print_list(value, directory.host_name);
}

Result<Guests::Value> Guests::parse(const Json& given, const Directory& directory) {
  return parse_list<GuestId>(given, "guests", kMaxAfter, directory.guest);
}

Json Guests::print(const Value& value, const Directory& directory) {
  return print_list(value, directory.guest_name);
}

Result<UpWhen> SignOfStart::parse(const Json& given, const Directory& /*directory*/) {
  if (auto when = parse_up_when(word_in(given))) return std::move(*when);
  return failure("is started, agent, a time such as 30s, or tcp:ADDRESS:PORT, with an IP address");
}

Json SignOfStart::print(const Value& value, const Directory& /*directory*/) {
  return Json(to_text(value));
}

Result<UpWhen> SignOfLife::parse(const Json& given, const Directory& /*directory*/) {
  if (given == "none") return UpWhen{};
  auto when = parse_up_when(word_in(given));
  if (when && (when->sign == UpSign::agent || when->sign == UpSign::port)) return std::move(*when);
  return failure("is none, agent, or tcp:ADDRESS:PORT, with an IP address");
}

Json SignOfLife::print(const Value& value, const Directory& /*directory*/) {
  return value.sign == UpSign::started ? Json("none") : Json(to_text(value));
}

Result<TimeOrDefault::Value> TimeOrDefault::parse(const Json& given,
                                                  const Directory& /*directory*/) const {
  if (given == "default") return Value{};
  const auto time = parse_duration(word_in(given));
  if (time && *time >= least && *time <= most)
    return Value{std::chrono::floor<std::chrono::milliseconds>(*time)};
  return failure("is a time from " + wardom::to_text(least) + " to " + wardom::to_text(most) +
                 ", or default");
}

Json TimeOrDefault::print(const Value& value, const Directory& /*directory*/) {
  return value ? Json(wardom::to_text(*value)) : Json("default");
}

}  // namespace syntax
}  // namespace wardom::api
