#include "libha/base/input/table_header.hpp"

#include <cstddef>
#include <utility>

#include "libha/base/input/text.hpp"

namespace wardom::input {
namespace {

constexpr std::size_t kMaxRowsAboveHeader = 50;
constexpr std::size_t kHeaderSearchBytes = 1 << 18;

std::optional<HeadedTable> skip_to_header(CsvReader reader,
                                          const std::function<bool(const Row&)>& is_header) {
  for (std::size_t rows = 0; rows <= kMaxRowsAboveHeader; ++rows)
    if (auto row = reader.next(); row && is_header(*row))
      return HeadedTable{std::move(*row), reader};
  return std::nullopt;
}

}  // namespace

std::string heading_key(std::string_view heading) {
  auto key = lower_case(heading);
  std::erase_if(key, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
  return key;
}

std::optional<HeadedTable> find_header(std::string_view text,
                                       const std::function<bool(const Row&)>& is_header) {
  // A wrong separator can make one row of the whole text, so it is tried on the beginning only.
  for (const char separator : {',', ';', '\t', '|'})
    if (skip_to_header({text.substr(0, kHeaderSearchBytes), separator}, is_header))
      return skip_to_header({text, separator}, is_header);
  return std::nullopt;
}

}  // namespace wardom::input
