// Text files as editors and spreadsheets save them: encodings, byte-order marks, line ends, blanks.
#pragma once

#include <cstddef>
#include <iosfwd>
#include <string>
#include <string_view>

#include "libha/core/base/result.hpp"

namespace wardom::input {

inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

// What is wrong at a place in a text. Lines and columns count from 1; line 0 is the whole text.
struct Fault {
  unsigned line{0};
  unsigned column{0};
  std::string what;
};

// All of a stream, which may be endless. Error, without the stream's name: it cannot be read, or
// has more than `most` bytes.
Result<std::string> read_bytes(std::istream& stream, std::size_t most);

// Converts UTF-16 and UTF-32 to UTF-8 and drops a byte-order mark. Other bytes stay as they are.
// Error: broken UTF-16 or UTF-32, or a well-known format that is not text.
Result<std::string> decode(std::string bytes);
// The same, and every CR LF or single CR becomes LF.
Result<std::string> decode_lines(std::string bytes);
// `text`, which has LF, with CR LF if `original` uses that.
std::string with_line_ends_of(std::string_view original, std::string text);

bool is_utf8(std::string_view text);
std::string latin1_to_utf8(std::string_view text);
// For JSON, of a path or another program's message: the text if it is UTF-8, else read as Latin-1.
inline std::string as_utf8(std::string_view text) {
  return is_utf8(text) ? std::string(text) : latin1_to_utf8(text);
}

// Without blanks at either end, including the no-break and zero-width spaces of pasted text.
std::string_view trim(std::string_view text);
std::string lower_case(std::string_view text);  // of ASCII letters

// For a message: one line of bounded length, with control characters and broken UTF-8 as \xNN.
std::string printable(std::string_view text);

}  // namespace wardom::input
