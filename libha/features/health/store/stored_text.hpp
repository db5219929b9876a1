// Texts as the history keeps and answers them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wardom::health_store {

inline constexpr std::size_t kMaxStoredNameBytes = 128;
inline constexpr std::size_t kMaxStoredTextBytes = 1000;

// Valid UTF-8 of at most so many bytes, with "?" for each control character.
std::string stored_text(std::string_view text, std::size_t most = kMaxStoredTextBytes);
inline std::string stored_name(std::string_view text) {
  return stored_text(text, kMaxStoredNameBytes);
}

// Never negative, and the same in every release.
std::int64_t digest_of(std::string_view bytes);

}  // namespace wardom::health_store
