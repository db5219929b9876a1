// Numbers from text, without a locale.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace wardom {

// nullopt unless all of `text` is one number that fits. `how`: a base, as for std::from_chars.
template <class Value>
std::optional<Value> number_from(std::string_view text, auto... how) {
  Value value{};
  const auto* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value, how...);
  return error == std::errc{} && stop == end ? std::optional(value) : std::nullopt;
}

}  // namespace wardom
