// What `wardomctl setup --json` prints.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/base/json/mapping.hpp"

namespace wardom::setup {

struct StepError {
  std::string host{};
  std::string error{};
};
BOOST_DESCRIBE_STRUCT(StepError, (), (host, error))

BOOST_DEFINE_ENUM_CLASS(StepState, done, left, failed, unknown)
struct ReportedStep {
  std::string step{};
  std::string what{};
  std::vector<std::string> hosts{};
  StepState state{};
  std::vector<StepError> errors{};
};
BOOST_DESCRIBE_STRUCT(ReportedStep, (), (step, what, hosts, state, errors))

struct Finding {
  std::string severity{};  // "failed" or "warning"
  std::string check{};
  std::vector<std::string> seen_on{};
  std::string where{};
  std::string what{};
  std::string remedy{};
};
BOOST_DESCRIBE_STRUCT(Finding, (), (severity, check, seen_on, where, what, remedy))
inline void json_keys(mapping::Keys<Finding>& keys) {
  keys.rename(&Finding::seen_on, "hosts")
      .rename(&Finding::remedy, "do")
      .null_if_default(&Finding::where);
}

struct Report {
  std::vector<std::string> hosts{};
  bool dry_run{false};
  std::string config{};
  std::vector<ReportedStep> steps{};
  std::vector<std::string> notes{};
  std::vector<std::string> unmeasured{};
  // None where the doctor has not run.
  std::optional<bool> passed{};
  std::optional<std::vector<Finding>> findings{};
  std::optional<std::string> next{};
};
BOOST_DESCRIBE_STRUCT(Report, (),
                      (hosts, dry_run, config, steps, notes, unmeasured, passed, findings, next))

}  // namespace wardom::setup
