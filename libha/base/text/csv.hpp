// CSV for spreadsheets. Pure.
#pragma once

#include <string>
#include <string_view>

namespace wardom {

// Anybody's text as one cell on one line, which no spreadsheet takes for a formula.
std::string csv_cell(std::string_view raw);

}  // namespace wardom
