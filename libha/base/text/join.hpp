// Lists of words, for people.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace wardom {

inline std::string joined(const std::vector<std::string>& words, const char* between = ", ") {
  std::string all;
  for (const auto& word : words) all += (all.empty() ? "" : between) + word;
  return all;
}

// "a, b or c", each word between two `quote`.
inline std::string alternatives(std::span<const std::string> words, const char* quote = "") {
  std::string all;
  for (const auto& word : words) {
    if (&word != &words.front()) all += &word == &words.back() ? " or " : ", ";
    all.append(quote).append(word).append(quote);
  }
  return all;
}

// "a, b, c", or the first `most` and how many more there are.
inline std::string some_names(const std::vector<std::string>& names, std::size_t most = 8) {
  if (names.size() <= most) return joined(names);
  return joined({names.begin(), names.begin() + static_cast<std::ptrdiff_t>(most)}) + " and " +
         std::to_string(names.size() - most) + " more";
}

// `text` as one word of a shell's command: in quotes, if it needs them.
inline std::string shell_word(std::string_view text) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./:,@";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos)
    return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

}  // namespace wardom
