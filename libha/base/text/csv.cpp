#include "libha/base/text/csv.hpp"

#include "libha/base/text/table.hpp"

namespace wardom {

// A spreadsheet would take a leading = + - or @ for a formula, also after blanks.
std::string csv_cell(std::string_view raw) {
  auto text = printable(raw);
  const auto first = text.find_first_not_of(' ');
  if (first != std::string::npos && std::string_view("=+-@").find(text[first]) != std::string::npos)
    text.insert(0, "'");
  if (text.find_first_of("\",;") == std::string::npos) return text;
  std::string cell = "\"";
  for (const char c : text) cell += c == '"' ? "\"\"" : std::string(1, c);
  return cell + '"';
}

}  // namespace wardom
