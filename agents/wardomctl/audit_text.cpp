#include "agents/wardomctl/audit_text.hpp"

#include <cstdint>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/base/text/csv.hpp"
#include "libha/base/text/join.hpp"
#include "libha/features/audit/trail/entry.hpp"

namespace wardom::ctl {
namespace {

TextCell audit_result_cell(const boost::json::value& entry) {
  if (json_lookup::value_at(entry, "/authentic") == false) return {"ALTERED", Colour::bad};
  const auto result = field_text(entry, "result");
  const auto count = field_text(entry, "count", "1");
  const auto colour = result == "ok"          ? Colour::none
                      : result == "requested" ? Colour::faint
                                              : Colour::warning;
  return {count == "1" ? result : result + " x" + count, colour};
}

}  // namespace

std::string audit_table(const boost::json::array& entries, const Paint& paint) {
  TextTable table({"TIME", "HOST", "USER", "ACTION", "SUBJECT", "RESULT", "DETAIL"});
  for (const auto& entry : entries) {
    const auto time = static_cast<std::int64_t>(audit::number_at(entry, "/unix_ms").value_or(0));
    const auto error = field_text(entry, "error");
    table.add({{clock_text(time, true), Colour::faint},
               {field_text(entry, "host")},
               {field_text(entry, "user")},
               {field_text(entry, "action")},
               {field_text(entry, "subject")},
               audit_result_cell(entry),
               {error.empty() ? field_text(entry, "detail") : error}});
  }
  return table.empty() ? "no entry matches\n" : table.print(paint);
}

std::string audit_csv(const boost::json::array& entries) {
  const std::vector<std::string> columns{
      "time",   "host",    "chain",  "seq",    "kind",  "user",    "uid",   "role",
      "action", "subject", "detail", "result", "error", "request", "count", "authentic"};
  auto csv = joined(columns, ",") + "\n";
  for (const auto& entry : entries) {
    for (const auto& column : columns)
      csv.append(csv_cell(field_text(entry, column.c_str()))) += ',';
    csv.back() = '\n';
  }
  return csv;
}

std::string audit_verdict(const boost::json::value& result, const Paint& paint) {
  TextTable chains({"HOST", "CHAIN", "HELD AS", "ENTRIES", "STATE"});
  for (const auto& chain : field_list(result, "chains"))
    chains.add({{field_text(chain, "host")},
                {field_text(chain, "chain")},
                {field_text(chain, "copy") == "true" ? "copy" : "original"},
                {field_text(chain, "entries"), Colour::none, true},
                field_text(chain, "intact") == "true" ? TextCell{"intact", Colour::good}
                                                      : TextCell{"ALTERED", Colour::bad}});
  auto text = chains.print(paint) + "\n";
  for (const auto& finding : field_list(result, "findings")) {
    const auto line = field_text(finding, "line");
    text += field_text(finding, "tampering") == "true" ? paint(Colour::bad, "ALTERED") : "note";
    text += ": " + field_text(finding, "host") + ": " + field_text(finding, "file");
    if (!line.empty()) text += ":" + line;
    text += ": " + field_text(finding, "text") + "\n";
  }
  std::vector<std::string> witnesses;
  for (const auto& host : field_list(result, "witnesses"))
    witnesses.push_back(printable(json_lookup::text_at(host, "")));
  text += witnesses.empty() ? "compared with no other host\n"
                            : "compared with " + joined(witnesses) + "\n";
  if (field_text(result, "intact") == "true")
    return text + "the audit trail is intact: " + field_text(result, "entries") + " entries\n";
  return text + "the audit trail was altered; read it on another host, and run this there too\n";
}

}  // namespace wardom::ctl
