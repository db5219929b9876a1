#include "libha/features/health/protocol/fields.hpp"

#include <algorithm>
#include <boost/json/object.hpp>

#include "libha/base/input/text.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::health {

std::string plain_text(std::string_view text, std::size_t most) {
  std::string plain = input::is_utf8(text) ? std::string(text) : input::latin1_to_utf8(text);
  std::ranges::replace_if(plain, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  plain.resize(first_bytes(plain, most).size());
  return plain;
}

Fields::Fields(const boost::json::value& value, const char* name, std::string& wrong)
    : object_(value.if_object()), wrong_(wrong) {
  if (object_ == nullptr) refuse(name);
}

void Fields::refuse(const char* key) {
  if (wrong_.empty()) wrong_ = key;
}

const boost::json::value* Fields::get(const char* key) const {
  const auto* value = object_ == nullptr ? nullptr : object_->if_contains(key);
  return value == nullptr || value->is_null() ? nullptr : value;
}

void Fields::text(const char* key, std::size_t most, std::string& target) {
  const auto* value = get(key);
  if (value == nullptr) return;
  if (value->is_string())
    target = plain_text(value->get_string(), most);
  else
    refuse(key);
}

void Fields::flag(const char* key, bool& target) {
  const auto* value = get(key);
  if (value == nullptr) return;
  if (value->is_bool())
    target = value->get_bool();
  else
    refuse(key);
}

std::optional<double> Fields::number(const char* key, double least, double most) {
  const auto* value = get(key);
  if (value == nullptr) return std::nullopt;
  if (value->is_number())
    if (const auto found = value->to_number<double>(); found >= least && found <= most)
      return found;
  refuse(key);
  return std::nullopt;
}

std::uint64_t Fields::count(const char* key) {
  constexpr double kLargestExact = 9e15;
  return static_cast<std::uint64_t>(number(key, 0, kLargestExact).value_or(0));
}

std::span<const boost::json::value> Fields::list(const char* key, std::size_t most) {
  const auto* value = get(key);
  if (value == nullptr) return {};
  if (const auto* items = value->if_array()) return {items->data(), std::min(items->size(), most)};
  refuse(key);
  return {};
}

}  // namespace wardom::health
