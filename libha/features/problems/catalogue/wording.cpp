#include "libha/features/problems/catalogue/wording.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace wardom::catalogue {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kStoredPhrases{{
    {"a stored verdict names its incarnation", "its last boot is proved to be over"},
    {"every fit host has refused it", "every host that could run it has refused it"},
    {"no host is fit to take it",
     "no host is available: each is down, in maintenance, or without libvirt or the state volume"},
}};

// Whether `words` stand at `at`, and are no part of a longer word, a name or a path.
bool stands_at(std::string_view text, std::size_t at, std::string_view words) {
  if (!text.substr(at).starts_with(words)) return false;
  if (at > 0 && text[at - 1] != ' ' && text[at - 1] != '(') return false;
  const auto rest = text.substr(at + words.size());
  return rest.empty() || rest == "." || rest.starts_with(". ") ||
         std::string_view(" ,;:)'").find(rest.front()) != std::string_view::npos;
}

}  // namespace

std::string reworded(std::string text) {
  for (const auto& [stored, shown] : kStoredPhrases)
    if (const auto at = text.find(stored); at != std::string::npos)
      text.replace(at, stored.size(), shown);
  return text;
}

std::string naming_hosts(std::string_view text, const std::string& subject,
                         const std::string& speaker) {
  std::string out;
  char quote = 0;
  std::size_t at = 0;
  const auto replace = [&](std::string_view words, const char* before, const std::string& name) {
    if (!stands_at(text, at, words)) return false;
    out.append(before).append(name);
    at += words.size();
    return true;
  };
  while (at < text.size()) {
    if (quote == 0 && (replace("this host", "", subject) || replace("This host", "", subject) ||
                       replace("from here", "from ", speaker) || replace("here", "on ", speaker)))
      continue;
    const char c = text[at++];
    if (c == quote)
      quote = 0;
    else if (quote == 0 && (c == '`' || c == '"'))
      quote = c;
    out += c;
  }
  return out;
}

std::string without_durations(std::string_view text) {
  const auto is_alnum = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const bool number =
        std::isdigit(static_cast<unsigned char>(text[at])) != 0 && (at == 0 || text[at - 1] == ' ');
    const auto end =
        number ? std::min(text.find_first_not_of("0123456789.", at), text.size()) : at + 1;
    const auto is_unit = [&](std::string_view unit) {
      return text.substr(end).starts_with(unit) && !is_alnum(end + unit.size());
    };
    const bool span =
        number && std::ranges::any_of(std::array{" s", "s", " ms", "ms", " min", " h"}, is_unit);
    out += span ? "#" : text.substr(at, end - at);
    at = end;
  }
  return out;
}

}  // namespace wardom::catalogue
