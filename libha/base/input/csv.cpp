#include "libha/base/input/csv.hpp"

#include <utility>

namespace wardom::input {

std::optional<Row> CsvReader::next() {
  while (at_ < text_.size()) {
    if (at_row_end()) {
      advance();
    } else if (auto row = read_row(); !row.cells.empty() || row.fault) {
      return row;
    }
  }
  return std::nullopt;
}

Row CsvReader::read_row() {
  Row row;
  row.line = line_;
  skip_blanks();
  row.comment = !at_row_end() && text_[at_] == '#';
  if (row.comment) advance();
  for (;; advance()) {
    auto cell = read_cell(row);
    ++row.width;
    if (!cell.text.empty() && row.width <= kMaxCsvColumns) {
      row.cells.resize(row.width - 1, Cell{{}, cell.line, 1});
      row.cells.push_back(std::move(cell));
    } else if (!cell.text.empty() && !row.fault) {
      row.fault = Fault{cell.line, cell.column,
                        "has more than " + std::to_string(kMaxCsvColumns) +
                            " columns, which is the limit; delete those that are not needed"};
    }
    if (at_row_end()) return row;
  }
}

// Stops at the separator or the end of the row.
Cell CsvReader::read_cell(Row& row) {
  skip_blanks();
  Cell cell{{}, line_, column()};
  const bool quoted = !at_row_end() && text_[at_] == '"';
  if (quoted) cell.text = trim(read_quoted(row));
  const auto begin = at_;
  while (!at_row_end() && !at_separator()) ++at_;
  const auto rest = trim(text_.substr(begin, at_ - begin));
  if (!quoted)
    cell.text = rest;
  else if (!rest.empty() && !row.fault)
    row.fault = Fault{cell.line, cell.column,
                      "text follows the closing quote of this cell; put the whole cell in quotes, "
                      "and write a quote inside it twice"};
  return cell;
}

std::string CsvReader::read_quoted(Row& row) {
  const auto line = line_;
  const auto opening = column();
  std::string text;
  for (advance(); at_ < text_.size() && !(row.comment && at_row_end()); advance()) {
    if (text_[at_] == '"') {
      advance();
      if (at_row_end() || text_[at_] != '"') return text;
    }
    text += text_[at_];
  }
  row.fault = Fault{line, opening, "this quote is never closed; close it or take it out"};
  return text;
}

void CsvReader::skip_blanks() {
  while (!at_row_end() && (text_[at_] == ' ' || (text_[at_] == '\t' && separator_ != '\t'))) ++at_;
}

bool CsvReader::at_separator() const {
  return text_[at_] == separator_ || (separator_ == ' ' && text_[at_] == '\t');
}

void CsvReader::advance() {
  if (text_[at_++] != '\n') return;
  ++line_;
  line_begin_ = at_;
}

}  // namespace wardom::input
