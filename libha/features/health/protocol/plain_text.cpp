#include "libha/features/health/protocol/plain_text.hpp"

#include <algorithm>

#include "libha/base/input/text.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::health {

std::string plain_text(std::string_view text, std::size_t most) {
  std::string plain = input::is_utf8(text) ? std::string(text) : input::latin1_to_utf8(text);
  std::ranges::replace_if(plain, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  plain.resize(first_bytes(plain, most).size());
  return plain;
}

}  // namespace wardom::health
