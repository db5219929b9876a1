// Finds the row of a spreadsheet that names its columns, and the separator. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/base/input/csv.hpp"

namespace wardom::split {

inline constexpr std::size_t kMaxTitleRows = 100;  // above the header, not counting comments

// The columns of an inventory, by their own names.
const std::vector<std::string>& column_names();
// Which of them a heading such as "Host name" or "PDU" means; empty: none.
std::string column_meant(std::string_view heading);
// Lower case, and only letters and digits.
std::string heading_key(std::string_view heading);

struct SheetHeader {
  char separator{','};
  input::Row row;
};
// The row that names the most columns. nullopt: none names any.
std::optional<SheetHeader> find_header(std::string_view text);

}  // namespace wardom::split
