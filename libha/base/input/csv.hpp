// Reads a table row by row, with the place of each cell: RFC 4180 with any separator, blanks around
// cells, and comment lines. Memory is that of one row.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/base/input/text.hpp"

namespace wardom::input {

inline constexpr std::size_t kMaxCsvColumns = 1000;  // not counting empty ones at a row's end

struct Cell {
  std::string text;  // unquoted and trimmed
  unsigned line{0};
  unsigned column{0};
};

struct Row {
  unsigned line{0};
  std::vector<Cell> cells;     // up to the last one that is not empty
  std::size_t width{0};        // with the empty ones after that
  bool comment{false};         // it begins with #, which is not part of its first cell
  std::optional<Fault> fault;  // its cells are incomplete
};

class CsvReader {
 public:
  // `text` has LF as its line end, and outlives the reader. The separator ' ' means any run of
  // blanks and tabs.
  CsvReader(std::string_view text, char separator) : text_(text), separator_(separator) {}

  // The next row that is not empty; nullopt at the end.
  std::optional<Row> next();

 private:
  Row read_row();
  Cell read_cell(Row& row);
  std::string read_quoted(Row& row);
  void skip_blanks();
  bool at_row_end() const { return at_ == text_.size() || text_[at_] == '\n'; }
  bool at_separator() const;
  unsigned column() const { return static_cast<unsigned>(at_ - line_begin_ + 1); }
  void advance();

  std::string_view text_;
  char separator_;
  std::size_t at_{0};
  std::size_t line_begin_{0};
  unsigned line_{1};
};

}  // namespace wardom::input
