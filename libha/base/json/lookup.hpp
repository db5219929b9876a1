// Values of another program's JSON, by their JSON Pointer. What is missing or of another type is
// empty.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <string>

namespace wardom::json_lookup {

inline const boost::json::value& value_at(const boost::json::value& root, const char* pointer) {
  static const boost::json::value kNull;
  boost::system::error_code error;
  const auto* found = root.find_pointer(pointer, error);
  return found == nullptr ? kNull : *found;
}

inline std::string text_at(const boost::json::value& root, const char* pointer) {
  const auto* text = value_at(root, pointer).if_string();
  return text == nullptr ? "" : std::string(*text);
}

inline const boost::json::array& list_at(const boost::json::value& root, const char* pointer) {
  static const boost::json::array kEmpty;
  const auto* list = value_at(root, pointer).if_array();
  return list == nullptr ? kEmpty : *list;
}

}  // namespace wardom::json_lookup
