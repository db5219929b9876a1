// The doctor's results as text for people, and as JSON. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/doctor/result.hpp"
#include "libha/base/json/mapping.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::doctor {

struct NamedResult {
  std::string check;
  CheckResult result;
};
using Results = std::vector<NamedResult>;

bool has_passed(const Results& results);

// One line, with the summary or the worst finding.
std::string print_line(const NamedResult& named, const Paint& paint);
// Every finding with its remedy, failures first, and the totals.
std::string print_remedies(const Results& results, const Paint& paint);

// `host update` reads the reports of other releases. A severity that it does not know is `failed`.
BOOST_DESCRIBE_STRUCT(Finding, (), (severity, where, what, remedy, id))
inline void json_keys(mapping::Keys<Finding>& keys) {
  keys.may_lack()
      .null_if_default(&Finding::where, &Finding::id)
      .rename(&Finding::remedy, "do")
      .tolerate_wrong_values();
}

struct ReportedCheck {
  std::string check{};
  Outcome outcome{Outcome::failed};
  std::string summary{};
  std::vector<Finding> findings{};
};
BOOST_DESCRIBE_STRUCT(ReportedCheck, (), (check, outcome, summary, findings))
inline void json_keys(mapping::Keys<ReportedCheck>& keys) {
  keys.may_lack(&ReportedCheck::outcome, &ReportedCheck::summary).tolerate_wrong_values();
}

// What `doctor --json` prints.
struct Report {
  std::string host{};  // empty where wardom.toml does not tell
  bool passed{false};
  std::vector<ReportedCheck> checks{};
};
BOOST_DESCRIBE_STRUCT(Report, (), (host, passed, checks))
inline void json_keys(mapping::Keys<Report>& keys) {
  keys.null_if_default(&Report::host).may_lack(&Report::passed);
}
Report report_of(const std::string& host, const Results& results);
Result<Report> read_report(const boost::json::value& printed);

// For the way from a check's process to the doctor's.
std::string serialize_result(const CheckResult& result);
CheckResult parse_result(const std::string& serialized);

}  // namespace wardom::doctor
