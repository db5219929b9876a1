#include "domain-split/names.hpp"

#include <algorithm>
#include <utility>

namespace wardom::split {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// The number at the front, without its zeros, and what follows it.
std::pair<std::string_view, std::string_view> number(std::string_view text) {
  while (text.size() > 1 && text[0] == '0' && is_digit(text[1])) text.remove_prefix(1);
  std::size_t end = 0;
  while (end < text.size() && is_digit(text[end])) ++end;
  return {text.substr(0, end), text.substr(end)};
}

}  // namespace

bool in_order(std::string_view a, std::string_view b) {
  const auto whole = std::pair(a, b);
  while (!a.empty() && !b.empty()) {
    if (is_digit(a[0]) && is_digit(b[0])) {
      const auto [one, rest] = number(a);
      const auto [other, rest_of_other] = number(b);
      if (one.size() != other.size()) return one.size() < other.size();
      if (one != other) return one < other;
      a = rest;
      b = rest_of_other;
    } else {
      if (a[0] != b[0]) return a[0] < b[0];
      a.remove_prefix(1);
      b.remove_prefix(1);
    }
  }
  if (a.empty() != b.empty()) return a.empty();
  return whole.first < whole.second;
}

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t kMost = 64;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kMost); ++i)
    text += (i == 0 ? "" : ", ") + names[i];
  if (names.size() > kMost) text += " and " + std::to_string(names.size() - kMost) + " more";
  return text;
}

}  // namespace wardom::split
