#include "libha/admin/doctor/result.hpp"

#include <algorithm>
#include <boost/describe/enum_to_string.hpp>
#include <utility>

#include "libha/base/text/join.hpp"

namespace wardom::doctor {

const char* to_text(Outcome outcome) { return boost::describe::enum_to_string(outcome, "?"); }

void CheckResult::fail(std::string where, std::string what, std::string remedy,
                       core::ProblemId id) {
  findings.push_back({Outcome::failed, std::move(where), std::move(what), std::move(remedy),
                      std::string(id.name)});
}

void CheckResult::warn(std::string where, std::string what, std::string remedy) {
  findings.push_back({Outcome::warning, std::move(where), std::move(what), std::move(remedy)});
}

Outcome CheckResult::outcome() const {
  auto worst = skipped ? Outcome::skipped : Outcome::ok;
  for (const auto& finding : findings) worst = std::max(worst, finding.severity);
  return worst;
}

CheckResult skipped(std::string why) { return {std::move(why), true}; }

CheckResult needs_root() { return skipped("needs root"); }

CheckResult failed(std::string where, std::string what, std::string remedy, core::ProblemId id) {
  CheckResult result;
  result.fail(std::move(where), std::move(what), std::move(remedy), id);
  return result;
}

Finding failure_from(const Error& error, const std::string& default_remedy) {
  const auto remedy = error.remedy();
  return {Outcome::failed, "", error.cause(), remedy.empty() ? default_remedy : remedy};
}

std::string counted(std::size_t number, const std::string& noun) {
  return std::to_string(number) + " " + noun + (number == 1 ? "" : "s");
}

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t kMostListed = 5;
  return some_names(names, kMostListed);
}

}  // namespace wardom::doctor
