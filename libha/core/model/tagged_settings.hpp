// Guest settings that are stored by a tag, from format level 4 on. A host keeps those that it does
// not know, so a new one needs no new level. setting_tags.hpp lists them.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <type_traits>
#include <utility>

namespace wardom {

inline constexpr std::size_t kMaxTaggedValueBytes = 255;

// `Value` is a text, a number, a flag or an enumeration. Value{} is the default, and is not stored.
template <class Value>
struct SettingTag {
  std::uint8_t number;  // from 1
};

struct TaggedSettings {
  std::map<std::uint8_t, std::string> values;  // none is empty; numbers are decimal

  template <class Value>
  [[nodiscard]] Value get(SettingTag<Value> tag) const {
    const auto found = values.find(tag.number);
    if (found == values.end()) return {};
    const auto& text = found->second;
    if constexpr (std::is_same_v<Value, std::string>) {
      return text;
    } else {
      std::int64_t number = 0;
      std::from_chars(text.data(), text.data() + text.size(), number);
      return static_cast<Value>(number);
    }
  }

  template <class Value>
  void set(SettingTag<Value> tag, Value value) {
    if (value == Value{})
      values.erase(tag.number);
    else if constexpr (std::is_same_v<Value, std::string>)
      values[tag.number] = std::move(value);
    else
      values[tag.number] = std::to_string(static_cast<std::int64_t>(value));
  }

  friend bool operator==(const TaggedSettings&, const TaggedSettings&) = default;
};

}  // namespace wardom
