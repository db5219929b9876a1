#include "libha/features/guests/needs/report_json.hpp"

namespace wardom::needs {

namespace json = boost::json;

json::array findings_json(const std::vector<Finding>& findings) {
  json::array list;
  for (const auto& one : findings)
    list.push_back(json::object{{"id", one.id},
                                {"why", one.why},
                                {"fix", one.fix.empty() ? json::value() : json::value(one.fix)}});
  return list;
}

json::object report_json(const Report& report) {
  json::array needs;
  for (const auto& one : report.needs)
    if (!one.starts_with(need::kChecked)) needs.emplace_back(one);
  return {{"guest", report.name},
          {"accepted", report.refusals.empty()},
          {"refusals", findings_json(report.refusals)},
          {"remarks", findings_json(report.remarks)},
          {"needs", std::move(needs)}};
}

}  // namespace wardom::needs
