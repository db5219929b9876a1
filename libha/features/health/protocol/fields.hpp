// Typed reading of the fields of one JSON object. A missing or null field leaves its target as it
// is; the first field of the wrong type is remembered.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "libha/core/base/result.hpp"

namespace wardom::health {

// Valid UTF-8 without control characters, of at most `most` bytes.
std::string plain_text(std::string_view text, std::size_t most);

class Fields {
 public:
  // `wrong`: where the first wrong key is put; shared by the objects of one message.
  Fields(const boost::json::value& value, const char* name, std::string& wrong);

  void text(const char* key, std::size_t most, std::string& target);
  void flag(const char* key, bool& target);
  std::optional<double> number(const char* key, double least, double most);
  std::uint64_t count(const char* key);
  // Its first `most` items.
  std::span<const boost::json::value> list(const char* key, std::size_t most);
  const boost::json::value* get(const char* key) const;

  // By the names that `to_text` gives the values up to `last`.
  template <class Enum>
  void word(const char* key, Enum last, Enum& target) {
    const auto* value = get(key);
    if (value == nullptr) return;
    for (unsigned i = 0; i <= static_cast<unsigned>(last); ++i) {
      if (*value != to_text(static_cast<Enum>(i))) continue;
      target = static_cast<Enum>(i);
      return;
    }
    refuse(key);
  }

  void refuse(const char* key);

 private:
  const boost::json::object* object_;
  std::string& wrong_;
};

}  // namespace wardom::health
