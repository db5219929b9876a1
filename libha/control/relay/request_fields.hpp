// What a request on the control socket says. Pure.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string>

namespace wardom::daemon {

// Empty where it is missing, or no text.
inline std::string text_of(const boost::json::object& request, const char* key) {
  const auto* value = request.if_contains(key);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

// nullopt where it is missing, negative, or no whole number.
inline std::optional<std::int64_t> count_of(const boost::json::object& request, const char* key) {
  const auto* value = request.if_contains(key);
  const auto* number = value == nullptr ? nullptr : value->if_int64();
  return number != nullptr && *number >= 0 ? std::optional(*number) : std::nullopt;
}

}  // namespace wardom::daemon
