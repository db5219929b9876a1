// Text from devices and other programs, made fit for messages.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace wardom::health {

// Valid UTF-8 without control characters, of at most `most` bytes.
std::string plain_text(std::string_view text, std::size_t most);

}  // namespace wardom::health
