#include "agents/wardomctl/audit_text.hpp"

#include <vector>

#include "libha/base/text/csv.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::ctl {
namespace {

TextCell audit_result_cell(const audit::Entry& entry) {
  const auto& result = mapping::word_of(entry.result);
  const auto colour = entry.result == audit::Outcome::ok          ? Colour::none
                      : entry.result == audit::Outcome::requested ? Colour::faint
                                                                  : Colour::warning;
  return {entry.count == 1 ? result : result + " x" + std::to_string(entry.count), colour};
}

}  // namespace

std::string audit_table(const std::vector<api::CheckedEntry>& entries, const Paint& paint) {
  TextTable table({"TIME", "HOST", "USER", "ACTION", "SUBJECT", "RESULT", "DETAIL"});
  for (const auto& [entry, authentic] : entries) {
    table.add({{clock_text(entry.unix_ms, true), Colour::faint},
               {printable(entry.host)},
               {printable(entry.user)},
               {printable(entry.action)},
               {printable(entry.subject)},
               authentic ? audit_result_cell(entry) : TextCell{"ALTERED", Colour::bad},
               {printable(entry.error.empty() ? entry.detail : entry.error)}});
  }
  return table.empty() ? "no entry matches\n" : table.print(paint);
}

std::string audit_csv(const std::vector<api::CheckedEntry>& entries) {
  std::string csv =
      "time,host,chain,seq,kind,user,uid,role,action,subject,detail,result,error,request,count,"
      "authentic\n";
  for (const auto& [entry, authentic] : entries) {
    for (const auto& cell :
         {audit::utc_text(entry.unix_ms), entry.host, entry.chain, std::to_string(entry.seq),
          mapping::word_of(entry.kind), entry.user, entry.uid ? std::to_string(*entry.uid) : "",
          entry.role, entry.action, entry.subject, entry.detail, mapping::word_of(entry.result),
          entry.error, entry.request == 0 ? "" : std::to_string(entry.request),
          std::to_string(entry.count), std::string(authentic ? "true" : "false")})
      csv.append(csv_cell(printable(cell))) += ',';
    csv.back() = '\n';
  }
  return csv;
}

std::string audit_verdict(const api::AuditVerdict& result, const Paint& paint) {
  TextTable chains({"HOST", "CHAIN", "HELD AS", "ENTRIES", "STATE"});
  for (const auto& chain : result.chains)
    chains.add(
        {{printable(chain.host)},
         {printable(chain.chain)},
         {chain.copy ? "copy" : "original"},
         {std::to_string(chain.entries), Colour::none, true},
         chain.intact ? TextCell{"intact", Colour::good} : TextCell{"ALTERED", Colour::bad}});
  auto text = chains.print(paint) + "\n";
  for (const auto& finding : result.findings) {
    text += finding.tampering ? paint(Colour::bad, "ALTERED") : "note";
    text += ": " + printable(finding.host) + ": " + printable(finding.file);
    if (finding.line != 0) text += ":" + std::to_string(finding.line);
    text += ": " + printable(finding.text) + "\n";
  }
  text += result.witnesses.empty() ? "compared with no other host\n"
                                   : "compared with " + printable(joined(result.witnesses)) + "\n";
  if (result.intact)
    return text + "the audit trail is intact: " + std::to_string(result.entries) + " entries\n";
  return text + "the audit trail was altered; read it on another host, and run this there too\n";
}

}  // namespace wardom::ctl
