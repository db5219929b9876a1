#include "libha/base/text/table.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/locale/utf.hpp>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <utility>

namespace wardom {
namespace {

// Terminal columns of UTF-8 text: one per code point, which holds for what Wardom prints.
std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(
      std::count_if(text.begin(), text.end(), [](char c) { return (c & 0xc0) != 0x80; }));
}

const char* escape(Colour colour) {
  switch (colour) {
    case Colour::none:
      return "";
    case Colour::good:
      return "\033[32m";
    case Colour::warning:
      return "\033[33m";
    case Colour::bad:
      return "\033[1;31m";
    case Colour::faint:
      return "\033[2m";
    case Colour::strong:
      return "\033[1m";
  }
  return "";
}

// C0 and C1 controls, and the overrides and isolates that reverse the direction of a line.
bool steers_a_terminal(char32_t point) {
  return point < 0x20 || (point >= 0x7f && point < 0xa0) || (point >= 0x202a && point <= 0x202e) ||
         (point >= 0x2066 && point <= 0x2069);
}

std::string two_units(std::int64_t whole, const char* big, std::int64_t rest, const char* small) {
  return std::to_string(whole) + " " + big + " " + std::to_string(rest) + " " + small;
}

}  // namespace

std::string Paint::operator()(Colour colour, std::string_view text) const {
  if (!colours_ || colour == Colour::none || text.empty()) return std::string(text);
  return escape(colour) + std::string(text) + "\033[0m";
}

bool stdout_takes_colours() {
  const char* refused = std::getenv("NO_COLOR");
  return isatty(STDOUT_FILENO) == 1 && (refused == nullptr || *refused == '\0');
}

TextTable::TextTable(std::vector<std::string> titles) {
  std::vector<TextCell> row;
  for (auto& title : titles) row.push_back({std::move(title), Colour::strong});
  rows_.push_back(std::move(row));
}

void TextTable::add(std::vector<TextCell> row) {
  // The title of a column of numbers stands over their ends.
  for (std::size_t i = 0; i < row.size() && i < rows_[0].size(); ++i)
    if (row[i].to_the_right) rows_[0][i].to_the_right = true;
  rows_.push_back(std::move(row));
}

std::string painted(const std::vector<TextLine>& lines, const Paint& paint) {
  std::string out;
  for (const auto& line : lines) {
    for (const auto& cell : line) out += paint(cell.colour, cell.text);
    out += "\n";
  }
  return out;
}

std::vector<TextLine> TextTable::lines() const {
  std::vector<std::size_t> widths;
  for (const auto& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], width(row[i].text));
  }
  std::vector<TextLine> out;
  for (const auto& row : rows_) {
    auto& line = out.emplace_back();
    std::string gap;  // written only before a cell that has text: no blanks at a line's end
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string pad(widths[i] - width(row[i].text), ' ');
      if (row[i].to_the_right) gap += pad;
      if (!row[i].text.empty()) line.insert(line.end(), {{std::exchange(gap, {})}, row[i]});
      if (!row[i].to_the_right) gap += pad;
      gap += "  ";
    }
  }
  return out;
}

std::string printable(std::string_view text) {
  namespace utf = boost::locale::utf;
  std::string safe;
  for (auto at = text.begin(); at != text.end();) {
    auto next = at;
    const auto point = utf::utf_traits<char>::decode(next, text.end());
    if (!utf::is_valid_codepoint(point)) next = at + 1;
    if (point == '\n' || point == '\t')
      safe += ' ';
    else if (!utf::is_valid_codepoint(point) || steers_a_terminal(point))
      safe += '?';
    else
      safe.append(at, next);
    at = next;
  }
  return safe;
}

std::string wrapped(std::string_view text, std::size_t columns) {
  std::string lines;
  std::size_t length = 0;  // of the last line
  while (!text.empty()) {
    const auto end = std::min(text.find_first_of(" \n"), text.size());
    if (length > 0 && length + 1 + end > columns) {
      lines += '\n';
      length = 0;
    } else if (length > 0) {
      lines += ' ';
      ++length;
    }
    lines += text.substr(0, end);
    length += end;
    if (end < text.size() && text[end] == '\n') {
      lines += '\n';
      length = 0;
    }
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string span_text(std::int64_t ms) {
  if (ms < 0) return "-" + span_text(-ms);
  if (ms < 1000) return std::to_string(ms) + " ms";
  if (ms < 100 * 1000) {
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.2f s", static_cast<double>(ms) / 1000);
    return text.data();
  }
  const auto minutes = ms / 60000;
  if (minutes < 60) return two_units(minutes, "min", ms / 1000 % 60, "s");
  if (minutes < 48 * 60) return two_units(minutes / 60, "h", minutes % 60, "min");
  return two_units(minutes / 1440, "d", minutes / 60 % 24, "h");
}

std::string clock_text(std::int64_t wall_ms, bool date) {
  const auto seconds = static_cast<std::time_t>(wall_ms / 1000);
  std::tm local{};
  localtime_r(&seconds, &local);
  std::array<char, 64> text{};
  std::strftime(text.data(), text.size(), date ? "%Y-%m-%d %H:%M:%S" : "%H:%M:%S", &local);
  std::array<char, 8> fraction{};
  std::snprintf(fraction.data(), fraction.size(), ".%03d", static_cast<int>(wall_ms % 1000));
  return std::string(text.data()) + fraction.data();
}

}  // namespace wardom
