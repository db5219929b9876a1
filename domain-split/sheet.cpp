#include "domain-split/sheet.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "domain-split/names.hpp"
#include "domain-split/sheet_header.hpp"
#include "libha/config/values.hpp"

namespace wardom::split {
namespace {

std::string cell_in_quotes(std::string_view text) { return "\"" + input::printable(text) + "\""; }

std::string not_a_name(std::string_view text) {
  return "is " + cell_in_quotes(text) +
         "; give 1 to 64 of A-Z a-z 0-9 . -, with a letter or digit first";
}

// What people write for "no value". Most of these would pass as a name.
bool is_placeholder(std::string_view text) {
  static const std::set<std::string> kWords{"",    "-",   "--",      "---",  "–",    "—",
                                            "?",   "n/a", "#n/a",    "n.a.", "none", "null",
                                            "nan", "tbd", "unknown", "same", "ditto"};
  return kWords.contains(input::lower_case(text));
}

// "Rack A", "sw 1" and "tor_1" with hyphens, as a label can have them. Other blanks stay and are
// refused: they may separate two names.
std::string hyphenated(std::string_view text) {
  std::string name(text);
  std::replace(name.begin(), name.end(), '_', '-');
  const auto blank = name.find(' ');
  if (blank == std::string::npos) return name;
  const bool word_and_number = name.find_first_of("0123456789") == blank + 1 &&
                               name.find_first_not_of("0123456789", blank + 1) == std::string::npos;
  if (word_and_number || !column_meant(name.substr(0, blank)).empty()) name[blank] = '-';
  return name;
}

// A code fence, or a rule such as the one under the header of a Markdown table.
bool is_decoration(const input::Row& row) {
  if (row.cells.size() == 1 && row.cells.front().text.starts_with("```")) return true;
  return std::all_of(row.cells.begin(), row.cells.end(), [](const input::Cell& cell) {
    return cell.text.find_first_not_of("-=:+") == std::string::npos;
  });
}

class SheetReader {
 public:
  explicit SheetReader(SheetHeader header) : header_(std::move(header)) {}

  SheetContent read(std::string_view text) {
    content_.has_header = true;
    read_columns();
    if (content_.problems.empty()) read_rows(text);
    if (content_.site.hosts.empty() && content_.problems.empty())
      report({}, "",
             "has no hosts below line " + std::to_string(header_.row.line) +
                 ", which names the columns; add one line for each host");
    warn_of(ignored_columns_, "ignored columns: ", "; known are " + listed(column_names()));
    warn_of(skipped_lines_, "not read as hosts: line ", "");
    return std::move(content_);
  }

 private:
  void report(const input::Cell& cell, std::string_view key, std::string what) {
    content_.problems.push_back({cell.line, cell.column, input::printable(key), std::move(what)});
  }
  void report(const input::Fault& fault) { report({{}, fault.line, fault.column}, "", fault.what); }

  void warn_of(const std::vector<std::string>& items, const char* lead, const std::string& tail) {
    if (!items.empty()) content_.site.warnings.push_back(lead + listed(items) + tail);
  }

  void skip(const input::Row& row) {
    if (skipped_lines_.size() < kMaxHosts) skipped_lines_.push_back(std::to_string(row.line));
  }

  void read_columns() {
    if (header_.row.fault) return report(*header_.row.fault);
    const auto& cells = header_.row.cells;
    std::set<std::string> keys;
    for (const auto& cell : cells) keys.insert(heading_key(cell.text));
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const auto column = column_meant(cells[i].text);
      // A column's own name wins over another one for it.
      if (column.empty() || (heading_key(cells[i].text) != column && keys.contains(column)))
        continue;
      if (const auto [first, fresh] = positions_.emplace(column, i); !fresh)
        report(cells[i], cells[i].text,
               "is a column already: " + cell_in_quotes(cells[first->second].text) + " means `" +
                   column + "` too; rename one, or join their values with + in one column");
      read_width_ = i + 1;
    }
    for (std::size_t i = 0; i < cells.size(); ++i) check_unread_column(i);
    if (!positions_.contains("name"))
      report({{}, header_.row.line, 1}, "name", "is missing; each host needs one");
  }

  // A misspelt column would leave its failures out of the plan.
  void check_unread_column(std::size_t position) {
    const auto& cell = header_.row.cells[position];
    const auto is_here = [&](const auto& one) { return one.second == position; };
    if (cell.text.empty() || std::any_of(positions_.begin(), positions_.end(), is_here)) return;
    const auto key = heading_key(cell.text);
    const auto near = nearest(key, column_names());
    if (!near || positions_.contains(*near))
      ignored_columns_.push_back(cell_in_quotes(cell.text));
    else if (key.starts_with(*near) && key != *near + "s")  // "Feed A", "Switch 1"
      report(cell, cell.text,
             "is no column; give one column `" + *near +
                 "`, with a+b where either is enough, or rename this one to have it ignored");
    else
      report(cell, cell.text, "is no column; did you mean `" + *near + "`?");
  }

  void read_rows(std::string_view text) {
    input::CsvReader reader(text, header_.separator);
    while (auto row = reader.next()) {
      if (content_.problems.size() >= kMaxConfigProblems) return;
      if (row->comment) {
        // It may be a host whose first column is a ticket or a number.
        if (row->line > header_.row.line && positions_.at("name") > 0 &&
            row->width == header_.row.width)
          skip(*row);
      } else if (row->line < header_.row.line) {
        if (!is_decoration(*row)) skip(*row);
      } else if (row->fault) {
        report(*row->fault);
      } else if (!is_decoration(*row) && !repeats_header(*row)) {
        read_host(*row);
      }
      if (content_.site.hosts.size() > kMaxHosts)
        return report({{}, row->line, 1}, "host", too_many_hosts());
    }
  }

  bool repeats_header(const input::Row& row) const {
    return std::equal(
        row.cells.begin(), row.cells.end(), header_.row.cells.begin(), header_.row.cells.end(),
        [](const auto& a, const auto& b) { return heading_key(a.text) == heading_key(b.text); });
  }

  static bool is_total(const input::Row& row) {
    const auto key = heading_key(row.cells.front().text);
    return key == "total" || key == "totals" || key == "subtotal" || key == "grandtotal";
  }

  // A separator too many or too few moves values into other columns.
  bool fits_header(const input::Row& row) {
    // Blanks cannot mark an empty cell, so there any missing one may have been in the middle.
    const bool blanks = header_.separator == ' ';
    const auto columns = header_.row.cells.size();
    const auto fields = blanks ? row.cells.size() : row.width;
    if (fields >= (blanks ? columns : read_width_) && row.cells.size() <= header_.row.width)
      return true;
    report(row.cells.back(), "",
           "has " + std::to_string(fields) + " fields, and " +
               (header_.row.line == 1 ? "the first line"
                                      : "line " + std::to_string(header_.row.line)) +
               " names " + std::to_string(columns) + " columns");
    return false;
  }

  void read_host(const input::Row& row) {
    if (is_total(row)) return skip(row);
    if (!fits_header(row)) return;
    const auto cell_of = [&](std::size_t position) {
      return position < row.cells.size() ? row.cells[position] : input::Cell{{}, row.line, 1};
    };
    Host host;
    read_name(cell_of(positions_.at("name")), host);
    for (const auto& [column, position] : positions_)
      if (const auto cell = cell_of(position); !is_placeholder(cell.text))
        read_value(cell, column, host);
    for (const auto kind : kKinds)
      if (positions_.contains(to_text(kind))) content_.site.kinds.insert(kind);
    content_.site.hosts.push_back(std::move(host));
  }

  void read_name(const input::Cell& cell, Host& host) {
    host.name = cell.text;
    if (!is_name(cell.text, true)) return report(cell, "name", not_a_name(cell.text));
    if (const auto [first, fresh] = lines_.emplace(input::lower_case(cell.text), cell.line); !fresh)
      report(cell, "name",
             cell.text + " is already that of line " + std::to_string(first->second) +
                 "; each host stands once");
  }

  void read_value(const input::Cell& cell, const std::string& column, Host& host) {
    if (column == "mgmt" || column == "storage") {
      const auto address = canonical_address(cell.text);
      if (!address)
        report(cell, column,
               "is " + cell_in_quotes(cell.text) + "; give an IPv4 or IPv6 address, not a name" +
                   (column == "storage" ? "; a storage system belongs in column `store`" : ""));
      (column == "mgmt" ? host.mgmt : host.storage) = address.value_or("");
    } else if (column == "bmc") {
      host.bmc = cell.text;
      if (!parse_host_port(cell.text))
        report(cell, column, "is " + cell_in_quotes(cell.text) + "; give host or host:port");
    }
    for (const auto kind : kKinds)
      if (column == to_text(kind))
        read_names(cell, column, host.on[static_cast<std::size_t>(kind)]);
  }

  // "a+b": either is enough.
  void read_names(const input::Cell& cell, const std::string& column,
                  std::vector<std::string>& names) {
    const std::string_view text = cell.text;
    for (std::size_t at = 0, end = 0; at <= text.size(); at = end + 1) {
      end = std::min(text.find('+', at), text.size());
      const auto written = input::trim(text.substr(at, end - at));
      names.push_back(hyphenated(written));
      if (!is_name(names.back(), true))
        return report({{}, cell.line, cell.column + static_cast<unsigned>(at)}, column,
                      not_a_name(written) + "; several are written a+b");
      if (names.size() > kMostOfAKind)
        return report(cell, column, "has more than " + std::to_string(kMostOfAKind) + " names");
    }
  }

  SheetHeader header_;
  std::map<std::string, std::size_t> positions_;  // of the columns that are read
  std::size_t read_width_{0};                     // up to the last of them
  std::map<std::string, unsigned> lines_;         // by host, in lower case
  std::vector<std::string> ignored_columns_;
  std::vector<std::string> skipped_lines_;
  SheetContent content_;
};

}  // namespace

SheetContent read_sheet(const std::string& bytes) {
  auto decoded = input::decode_lines(bytes);
  if (!decoded) return {{}, {{0, 0, "", decoded.error().message}}};
  auto text = std::move(decoded).value();
  // Names are ASCII, so the code page matters only to the no-break space and to messages.
  if (!input::is_utf8(text)) text = input::latin1_to_utf8(text);
  if (auto header = find_header(text)) return SheetReader(std::move(*header)).read(text);
  return {{},
          {{0, 0, "",
            "has no hosts; its first line names the columns: " + listed(column_names()) +
                ", and each other line is a host; none of its first " +
                std::to_string(kMaxTitleRows) + " lines names such a column"}}};
}

}  // namespace wardom::split
