#include "libha/features/health/store/stored_text.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "libha/base/input/text.hpp"
#include "libha/core/base/utf8.hpp"

namespace wardom::health_store {

std::string stored_text(std::string_view text, std::size_t most) {
  const auto valid = input::is_utf8(text) ? std::string(text) : input::latin1_to_utf8(text);
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(valid[at]); };
  const auto end = first_bytes(valid, most).size();
  std::string kept;
  for (std::size_t at = 0; at < end; ++at) {
    const bool c1_control = byte(at) == 0xc2 && byte(at + 1) < 0xa0;
    kept += c1_control || byte(at) < 0x20 || byte(at) == 0x7f ? '?' : valid[at];
    if (c1_control) ++at;
  }
  return kept;
}

std::int64_t digest_of(std::string_view bytes) {
  return static_cast<std::int64_t>(XXH64(bytes.empty() ? "" : bytes.data(), bytes.size(), 0) >> 1U);
}

}  // namespace wardom::health_store
