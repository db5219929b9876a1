#include "agents/wardomctl/json_text.hpp"

#include <array>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cmath>

namespace wardom::ctl {
namespace {

void append_json(std::string& out, const boost::json::value& value) {
  const char* separator = "";
  if (const auto* object = value.if_object()) {
    out += '{';
    for (const auto& [key, item] : *object) {
      out.append(separator).append(boost::json::serialize(key)).append(":");
      append_json(out, item);
      separator = ",";
    }
    out += '}';
  } else if (const auto* items = value.if_array()) {
    out += '[';
    for (const auto& item : *items) {
      append_json(out.append(separator), item);
      separator = ",";
    }
    out += ']';
  } else if (value.is_double() && std::isfinite(value.get_double())) {
    std::array<char, 400> digits{};  // enough for any double
    const auto written = std::to_chars(digits.data(), digits.data() + digits.size(),
                                       value.get_double(), std::chars_format::fixed);
    const std::string number(digits.data(), written.ptr);
    out.append(number).append(!number.contains('.') ? ".0" : "");
  } else {
    out += boost::json::serialize(value);
  }
}

}  // namespace

std::string json_text(const boost::json::value& value) {
  std::string out;
  append_json(out, value);
  return out;
}

}  // namespace wardom::ctl
