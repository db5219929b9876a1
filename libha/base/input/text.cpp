#include "libha/base/input/text.hpp"

#include <algorithm>
#include <array>
#include <boost/locale/utf.hpp>
#include <cerrno>
#include <cstring>
#include <istream>
#include <iterator>
#include <optional>
#include <utility>

namespace wardom::input {
namespace {

namespace utf = boost::locale::utf;
using namespace std::string_view_literals;

struct WideEncoding {
  std::size_t unit_bytes;
  bool big_endian;
};

char32_t unit_at(std::string_view bytes, std::size_t index, WideEncoding encoding) {
  char32_t unit = 0;
  for (std::size_t i = 0; i < encoding.unit_bytes; ++i) {
    const auto byte = encoding.big_endian ? i : encoding.unit_bytes - 1 - i;
    unit = unit << 8 | static_cast<unsigned char>(bytes[index * encoding.unit_bytes + byte]);
  }
  return unit;
}

// By the byte-order mark or, without one, by two ASCII characters at the start.
std::optional<WideEncoding> wide_encoding(std::string_view bytes) {
  for (const WideEncoding encoding : {WideEncoding{4, false}, {4, true}, {2, false}, {2, true}}) {
    const auto units = bytes.size() / encoding.unit_bytes;
    const auto is_ascii = [&](std::size_t index) {
      const auto unit = unit_at(bytes, index, encoding);
      return unit > 0 && unit < 0x80;
    };
    if (units >= 1 && unit_at(bytes, 0, encoding) == 0xfeff) return encoding;
    if (units >= 2 && is_ascii(0) && is_ascii(1)) return encoding;
  }
  return std::nullopt;
}

template <class Unit>
std::optional<std::string> narrowed(std::string_view bytes, WideEncoding encoding) {
  if (bytes.size() % sizeof(Unit) != 0) return std::nullopt;
  std::basic_string<Unit> units(bytes.size() / sizeof(Unit), 0);
  for (std::size_t i = 0; i < units.size(); ++i)
    units[i] = static_cast<Unit>(unit_at(bytes, i, encoding));
  std::string text;
  for (auto at = units.cbegin(); at != units.cend();) {
    const auto point = utf::utf_traits<Unit>::decode(at, units.cend());
    if (!utf::is_valid_codepoint(point)) return std::nullopt;
    utf::utf_traits<char>::encode(point, std::back_inserter(text));
  }
  return text;
}

constexpr std::array<std::pair<std::string_view, const char*>, 5> kOtherFormats{{
    {"PK\x03\x04"sv, "is a workbook (.xlsx, .ods) or another ZIP archive; save it as CSV or text"},
    {"\xd0\xcf\x11\xe0"sv, "is an Office file (.xls, .doc); save it as CSV or text"},
    {"\x1f\x8b\x08"sv, "is compressed with gzip; unpack it first"},
    {"%PDF-"sv, "is a PDF document; give the text file that it was made from"},
    {"{\\rtf"sv, "is rich text (RTF); save it as plain text"},
}};

constexpr std::array kBlanks{" "sv,         "\t"sv,           "\r"sv,           "\n"sv,
                             "\xc2\xa0"sv,  "\xe2\x80\x8b"sv, "\xe2\x80\xaf"sv, "\xe3\x80\x80"sv,
                             kByteOrderMark};

}  // namespace

Result<std::string> read_bytes(std::istream& stream, std::size_t most) {
  std::string bytes;
  std::array<char, 16384> block{};
  while (stream) {
    stream.read(block.data(), block.size());
    const auto got = static_cast<std::size_t>(stream.gcount());
    if (got > most - bytes.size())
      return failure("is too large; at most " + std::to_string(most) + " bytes are read");
    bytes.append(block.data(), got);
  }
  if (stream.bad() || !stream.eof()) return failure(std::strerror(errno));
  return bytes;
}

Result<std::string> decode(std::string bytes) {
  for (const auto& [magic, what] : kOtherFormats)
    if (bytes.starts_with(magic)) return failure(what);
  if (const auto encoding = wide_encoding(bytes)) {
    auto text = encoding->unit_bytes == 2 ? narrowed<char16_t>(bytes, *encoding)
                                          : narrowed<char32_t>(bytes, *encoding);
    if (!text)
      return failure("begins as UTF-" + std::to_string(8 * encoding->unit_bytes) +
                     " but is cut short or mixed with another encoding; save it as UTF-8");
    bytes = std::move(*text);
  }
  if (bytes.starts_with(kByteOrderMark)) bytes.erase(0, kByteOrderMark.size());
  return bytes;
}

Result<std::string> decode_lines(std::string bytes) {
  const auto decoded = decode(std::move(bytes));
  if (!decoded) return decoded.error();
  std::string text;
  text.reserve(decoded.value().size());
  char previous = 0;
  for (const char c : decoded.value()) {
    if (c != '\n' || previous != '\r') text += c == '\r' ? '\n' : c;
    previous = c;
  }
  if (text.ends_with('\x1a')) text.pop_back();  // the end-of-file mark of DOS
  return text;
}

std::string with_line_ends_of(std::string_view original, std::string text) {
  const auto end = original.find('\n');
  if (end == std::string_view::npos || end == 0 || original[end - 1] != '\r') return text;
  std::string converted;
  for (const char c : text) {
    if (c == '\n' && !converted.ends_with('\r')) converted += '\r';
    converted += c;
  }
  return converted;
}

bool is_utf8(std::string_view text) {
  for (auto at = text.begin(); at != text.end();)
    if (!utf::is_valid_codepoint(utf::utf_traits<char>::decode(at, text.end()))) return false;
  return true;
}

std::string latin1_to_utf8(std::string_view text) {
  std::string converted;
  for (const char c : text)
    utf::utf_traits<char>::encode(static_cast<unsigned char>(c), std::back_inserter(converted));
  return converted;
}

std::string_view trim(std::string_view text) {
  for (std::size_t before = 0; !text.empty() && before != text.size();) {
    before = text.size();
    for (const auto blank : kBlanks) {
      while (text.starts_with(blank)) text.remove_prefix(blank.size());
      while (text.ends_with(blank)) text.remove_suffix(blank.size());
    }
  }
  return text;
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return lower;
}

std::string printable(std::string_view text) {
  constexpr std::size_t kMostBytes = 300;
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string shown;
  for (auto at = text.begin(); at != text.end();) {
    if (shown.size() >= kMostBytes) return shown + "...";
    auto next = at;
    const auto point = utf::utf_traits<char>::decode(next, text.end());
    if (utf::is_valid_codepoint(point) && point >= 0x20 && (point < 0x7f || point >= 0xa0)) {
      shown.append(at, next);
      at = next;
    } else {
      const auto byte = static_cast<unsigned char>(*at++);
      shown += {'\\', 'x', kHex[byte >> 4], kHex[byte & 15]};
    }
  }
  return shown;
}

}  // namespace wardom::input
