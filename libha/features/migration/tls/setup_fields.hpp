// Fields of the requests and replies of a setup. One that is missing or of another type reads as
// empty. Pure.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <string>

namespace wardom::tls {

inline std::string text_field(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

inline bool flag_field(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_bool() && value->get_bool();
}

template <class Number>
Number number_field(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  boost::system::error_code error;
  return value == nullptr ? 0 : value->to_number<Number>(error);
}

inline boost::json::array list_field(const boost::json::object& from, const char* key) {
  const auto* value = from.if_contains(key);
  return value != nullptr && value->is_array() ? value->get_array() : boost::json::array();
}

}  // namespace wardom::tls
