// Finds the header of a table whose columns go by name, below a title and with any usual separator.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "libha/base/input/csv.hpp"

namespace wardom::input {

// The letters and digits in lower case, so that "Serial number" equals serial_number.
std::string heading_key(std::string_view heading);

struct HeadedTable {
  Row header;
  CsvReader rows;  // those after the header
};

// nullopt: `is_header` accepts none of the first rows. `text` outlives the result.
std::optional<HeadedTable> find_header(std::string_view text,
                                       const std::function<bool(const Row&)>& is_header);

}  // namespace wardom::input
