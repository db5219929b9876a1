#include "libha/core/health/health_summary.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace wardom::core {
namespace {

struct SummaryRig {
  HealthRecord record;

  static Finding found(std::string part, HealthState calls_for, std::string what = "it fails") {
    return {Component::fan, std::move(part), "stands", Basis::fact, calls_for, std::move(what)};
  }
  // true: the record has changed.
  bool take(std::vector<Finding> findings, WallTime cleared = {}) {
    auto causes = causes_after(record, {HealthState::healthy, std::move(findings), {}, cleared});
    return std::exchange(record.causes, causes) != causes;
  }
};

}  // namespace

TEST_CASE_METHOD(SummaryRig, "new_readings_of_the_same_findings_change_no_cause", "[summary]") {
  CHECK(take({found("1", HealthState::watch, "900 rpm"), found("2", HealthState::watch)}));
  CHECK_FALSE(take({found("2", HealthState::watch), found("1", HealthState::watch, "800 rpm")}));
  CHECK(take({found("2", HealthState::watch, "the other")}));
  CHECK(record.causes.at(0).what == "the other");
  CHECK(take({found("2", HealthState::evacuating)}));
  CHECK(reported_state(record) == HealthState::evacuating);
  CHECK(take({}));
  CHECK(reported_state(record) == HealthState::unknown);
}

TEST_CASE_METHOD(SummaryRig, "a_latched_cause_stays_and_an_old_report_latches_none", "[summary]") {
  auto severe = found("1", HealthState::evacuating);
  severe.latched = true;
  take({severe});
  CHECK_FALSE(take({}));
  record.causes.clear();
  record.cleared = WallTime{10};
  CHECK_FALSE(take({severe}, WallTime{9}));
  CHECK(take({severe}, WallTime{10}));
}

TEST_CASE_METHOD(SummaryRig, "many_findings_take_little_room", "[summary]") {
  std::vector<Finding> findings;
  for (std::size_t i = 0; i < kMaxFindings; ++i) {
    auto& finding = findings.emplace_back(found(std::to_string(i), HealthState::watch));
    finding.component = static_cast<Component>(i % kComponentCount);
  }
  findings.back().calls_for = HealthState::quarantined;
  take(findings);
  CHECK(record.causes.size() == kComponentCount);
  CHECK(record.causes.front().calls_for == HealthState::quarantined);
  CHECK(std::ranges::count(record.causes, "it fails", &HealthCause::what) == 1);
  CHECK_FALSE(take(findings));
}

}  // namespace wardom::core
