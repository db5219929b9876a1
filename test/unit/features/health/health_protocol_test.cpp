// The messages between wardom-health and wardomd.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <limits>
#include <string>

#include "libha/features/health/protocol/messages.hpp"

namespace wardom::health {
namespace {

namespace json = boost::json;
using core::HealthState;

Report full_report() {
  Report report;
  report.health.state = HealthState::evacuating;
  report.health.findings.push_back({core::Component::fan, "Fan 1", "fan-failed", core::Basis::trend,
                                    HealthState::evacuating, "Fan 1 has \"failed\"", 0.25,
                                    std::chrono::seconds{90}, true, true, true, WallTime{17}});
  report.health.guests.push_back({GuestId{{{1, 2}}}, "g1", 4, 1.5, 0.25, 512, 1e6, 2.5, {}});
  report.health.cleared = WallTime{1'800'000'000'123};
  report.health.memory_pressure = 125;
  report.sources.push_back({"ipmi", SourceState::Is::failed, "no answer", 3, 2, 1});
  report.troubles.push_back({"the disk is full", "make room", true});
  report.actions.emplace_back("libvirtd was restarted");
  return report;
}

Result<Report> sent(const json::object& request) {
  return mapping::parse<Report>(json::serialize(request));
}

}  // namespace

TEST_CASE("report_and_guidance_arrive_whole") {
  CHECK(sent(report_request(full_report())).value() == full_report());
  Guidance guidance{HealthState::quarantined, true, "hot", false, true, WallTime{5}, true, "g1"};
  guidance.sample.source = "wardomd";
  guidance.sample.parts.push_back({.component = core::Component::network,
                                   .name = "mgmt link",
                                   .measures = {{core::metric::kLoss, 2.5}}});
  CHECK(guidance_from(json::parse(json::serialize(mapping::write(guidance)))).value() == guidance);
}

TEST_CASE("absurd_figures_and_texts_cost_no_report") {
  auto report = full_report();
  report.health.guests[0].cpus = -1;
  report.health.guests[0].steal = std::numeric_limits<double>::quiet_NaN();
  report.health.findings[0].risk = 7;
  report.health.findings[0].what = "a\x1b[2Jb\xe4" + std::string(1000, 'x');
  report.health.findings.resize(100, report.health.findings[0]);
  const auto health = sent(report_request(report)).value().health;
  CHECK_FALSE(health.guests[0].cpus);
  CHECK_FALSE(health.guests[0].steal);
  CHECK(health.findings.size() == core::kMaxFindings);
  CHECK_FALSE(health.findings[0].risk);
  CHECK(health.findings[0].what.starts_with("a [2Jb\xc3\xa4"));
  CHECK(health.findings[0].what.size() == core::kMaxFindingTextBytes);
}

TEST_CASE("wrong_field_is_named_and_unknown_one_passed_over") {
  auto request = report_request(full_report());
  request["newer"] = 1;
  CHECK(sent(request).has_value());
  for (const char* key : {"state", "findings", "guests", "cleared_ms", "sources", "actions"}) {
    auto broken = request;
    broken[key] = "dying";
    CHECK_THAT(sent(broken).error().message, Catch::Contains(key));
  }
  request["findings"] = json::array{json::object{{"risk", 2}}};
  CHECK_THAT(sent(request).error().message, Catch::Contains("risk"));
  CHECK(guidance_from(json::value(3)).has_error());
}

}  // namespace wardom::health
