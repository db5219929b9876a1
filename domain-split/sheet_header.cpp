#include "domain-split/sheet_header.hpp"

#include <map>
#include <set>
#include <utility>

namespace wardom::split {
namespace {

constexpr std::size_t kMostCommentsSearched = 1000;

std::map<std::string, std::string> columns_by_heading() {
  const std::map<std::string, std::vector<std::string>> headings{
      {"name",
       {"host", "hosts", "hostname", "node", "nodes", "nodename", "server", "servers", "servername",
        "machine", "hypervisor", "fqdn"}},
      {"rack", {"racks", "rackname", "rackid", "rackno", "racknumber", "cabinet"}},
      {"switch", {"switches", "switchname", "networkswitch", "tor", "torswitch", "leaf"}},
      {"feed", {"feeds", "powerfeed", "powerfeeds", "pdu", "pdus", "circuit", "powercircuit"}},
      {"store", {"stores", "datastore", "storagesystem", "storagearray"}},
      {"mgmt",
       {"mgmtip", "mgmtaddr", "mgmtaddress", "management", "managementip", "managementaddress"}},
      {"storage", {"storageip", "storageaddr", "storageaddress"}},
      {"bmc",
       {"bmcip", "bmcaddr", "bmcaddress", "ipmi", "ipmiip", "ipmiaddress", "idrac", "idracip",
        "ilo", "iloip"}}};
  std::map<std::string, std::string> columns;
  for (const auto& [column, others] : headings) {
    columns.emplace(column, column);
    for (const auto& heading : others) columns.emplace(heading, column);
  }
  return columns;
}

// Ordered so that the better header is greater.
struct HeaderScore {
  std::size_t columns{0};
  bool not_comment{false};
  bool has_own_name{false};  // "name" rather than "Hosts", which may be a title
  auto operator<=>(const HeaderScore&) const = default;
};

HeaderScore score_of(const input::Row& row) {
  std::set<std::string> columns;
  bool has_own_name = false;
  for (const auto& cell : row.cells) {
    if (cell.text.empty()) continue;
    if (auto column = column_meant(cell.text); !column.empty()) columns.insert(std::move(column));
    has_own_name = has_own_name || heading_key(cell.text) == "name";
  }
  return {columns.size(), !row.comment, has_own_name};
}

struct HeaderSearch {
  std::optional<SheetHeader> best;
  HeaderScore score;

  void look(std::string_view text, char separator, bool in_comments) {
    input::CsvReader reader(text, separator);
    std::size_t rows = 0;
    std::size_t comments = 0;
    while (auto row = reader.next()) {
      if (row->comment && (!in_comments || ++comments > kMostCommentsSearched)) continue;
      if (!row->comment && rows++ > kMaxTitleRows) return;
      const auto found = score_of(*row);
      // One known word in a comment or a sentence is chance.
      if (found.columns < (row->comment || separator == ' ' ? 2U : 1U) || found <= score) continue;
      score = found;
      best = SheetHeader{separator, std::move(*row)};
    }
  }
};

}  // namespace

const std::vector<std::string>& column_names() {
  static const std::vector<std::string> kNames{"name",  "rack", "switch",  "feed",
                                               "store", "mgmt", "storage", "bmc"};
  return kNames;
}

std::string heading_key(std::string_view heading) {
  auto key = input::lower_case(heading);
  std::erase_if(key, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
  return key;
}

std::string column_meant(std::string_view heading) {
  static const auto kColumns = columns_by_heading();
  const auto found = kColumns.find(heading_key(heading));
  return found == kColumns.end() ? std::string() : found->second;
}

std::optional<SheetHeader> find_header(std::string_view text) {
  HeaderSearch search;
  for (const char separator : {',', ';', '\t', '|'}) search.look(text, separator, false);
  // "# name,rack" and "#,name,rack" are headers only where no other row is.
  if (!search.best)
    for (const char separator : {',', ';', '\t', '|'}) search.look(text, separator, true);
  if (search.score.columns < 2) search.look(text, ' ', !search.best);
  return std::move(search.best);
}

}  // namespace wardom::split
