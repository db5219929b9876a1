#include "libha/adapters/libvirt/guestxml/cpu_list.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>

namespace wardom::guestxml {

std::set<unsigned> read_cpu_list(std::string_view text) {
  constexpr unsigned kHighest = 16383;  // libvirt's limit
  constexpr std::size_t kMaxSteps = 1 << 18;
  const auto skip = [&](char wanted) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    const bool found = text.starts_with(wanted);
    if (found) text.remove_prefix(1);
    return found;
  };
  const auto read = [&](unsigned& number) {
    skip(' ');
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return error == std::errc{};
  };
  std::set<unsigned> numbers;
  std::size_t steps = 0;
  do {
    const bool excluded = skip('^');
    unsigned first = 0;
    if (!read(first)) break;
    unsigned last = first;
    if (skip('-') && !read(last)) break;
    for (auto number = first; number <= std::min(last, kHighest); ++number, ++steps)
      if (excluded)
        numbers.erase(number);
      else
        numbers.insert(number);
  } while (skip(',') && steps < kMaxSteps);
  return numbers;
}

std::string cpu_list_text(const std::set<unsigned>& numbers) {
  std::string text;
  for (auto at = numbers.begin(); at != numbers.end(); ++at) {
    const auto first = *at;
    while (std::next(at) != numbers.end() && *std::next(at) == *at + 1) ++at;
    text += (text.empty() ? "" : ",") + std::to_string(first);
    if (*at != first) text += "-" + std::to_string(*at);
  }
  return text;
}

}  // namespace wardom::guestxml
