#include "agents/wardomctl/result_fields.hpp"

#include <array>
#include <boost/json.hpp>
#include <cstdio>

namespace wardom::ctl {
namespace {

namespace json = boost::json;

// At most three decimals, without zeros at the end.
std::string number_text(double value) {
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), "%.3f", value);
  std::string result = text.data();
  result.erase(result.find_last_not_of('0') + 1);
  if (result.ends_with('.')) result.pop_back();
  return result;
}

}  // namespace

std::string scalar(const json::value& value, const char* none) {
  if (value.is_string()) return value.get_string().empty() ? none : printable(value.get_string());
  if (value.is_bool()) return value.get_bool() ? "yes" : "no";
  if (value.is_int64()) return std::to_string(value.get_int64());
  if (value.is_uint64()) return std::to_string(value.get_uint64());
  if (value.is_double()) return number_text(value.get_double());
  if (value.is_null()) return none;
  return printable(json::serialize(value));
}

std::string span(std::optional<std::int64_t> ms) { return ms ? span_text(*ms) : "-"; }

std::string memory_text(std::optional<std::uint64_t> mib) {
  if (!mib) return "-";
  if (*mib >= 1024 && *mib % 1024 == 0) return std::to_string(*mib / 1024) + " GiB";
  return std::to_string(*mib) + " MiB";
}

TextCell signal_cell(const std::string& word) {
  if (word == "up" || word == "on" || word == "ok" || word == "alive") return {word, Colour::good};
  if (word == "down" || word == "off" || word == "silent") return {word, Colour::bad};
  return {word, word == "-" ? Colour::faint : Colour::warning};
}

TextCell state_cell(const std::string& state) {
  if (state == "alive" || state == "running" || state == "holding") return {state, Colour::good};
  if (state == "dead" || state == "refused" || state == "failed" || state == "hung" ||
      state == "down")
    return {state, Colour::bad};
  if (state == "-" || state == "left" || state == "maintenance" || state == "stopped")
    return {state, Colour::faint};
  return {state, Colour::warning};
}

TextCell health_state_cell(const std::string& state, bool in_force) {
  if (state == "healthy") return {state, Colour::good};
  if (state == "watch") return {state, Colour::warning};
  if (state != "quarantined" && state != "evacuating") return {state, Colour::faint};
  const char* advice = state == "evacuating" ? "would be evacuated" : "would be quarantined";
  return {in_force ? state : advice, state == "evacuating" ? Colour::bad : Colour::warning};
}

}  // namespace wardom::ctl
