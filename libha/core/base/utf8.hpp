// Cuts text to a limit in bytes.
#pragma once

#include <cstddef>
#include <string_view>

namespace wardom {

// At most `most` bytes from the start, never ending inside a UTF-8 character.
constexpr std::string_view first_bytes(std::string_view text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (static_cast<unsigned char>(text[most]) & 0xc0U) == 0x80U) --most;
  return text.substr(0, most);
}

}  // namespace wardom
