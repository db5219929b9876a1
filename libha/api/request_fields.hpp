// What a request on the control socket says. Pure.
#pragma once

#include <boost/json.hpp>
#include <string>

namespace wardom::daemon {

// Empty where it is missing, or no text.
inline std::string text_of(const boost::json::object& request, const char* key) {
  const auto* value = request.if_contains(key);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

}  // namespace wardom::daemon
