// The doctor's results as text for people, and as JSON. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "libha/admin/doctor/result.hpp"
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

// `host`: empty where wardom.toml does not tell.
boost::json::object to_json(const std::string& host, const Results& results);

// For the way from a check's process to the doctor's.
std::string serialize_result(const CheckResult& result);
CheckResult parse_result(const std::string& serialized);

}  // namespace wardom::doctor
