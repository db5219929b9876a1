// Fields of a JSON object by their key. One that is missing or of another type reads as empty.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <optional>
#include <string>

namespace wardom {

inline std::string text_of(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

inline bool flag_of(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_bool() && value->get_bool();
}

template <class Value>
Value number_of(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  boost::system::error_code error;
  return value == nullptr ? 0 : value->to_number<Value>(error);
}

// nullopt also where it is negative, or no whole number.
inline std::optional<std::int64_t> count_of(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  const auto* number = value == nullptr ? nullptr : value->if_int64();
  return number != nullptr && *number >= 0 ? std::optional(*number) : std::nullopt;
}

inline boost::json::array list_of(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_array() ? value->get_array() : boost::json::array();
}

}  // namespace wardom
