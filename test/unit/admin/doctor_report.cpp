// The doctor's results as people and programs get them.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <string>

#include "doctor_matchers.hpp"
#include "libha/admin/doctor/report.hpp"

namespace wardom::doctor {
namespace {

Results mixed_results() {
  CheckResult links{"all heard"};
  links.warn("", "slow", "wait");
  links.fail("n2", "down", "plug it in");
  return {{"config", {"good"}}, {"links", links}, {"paths", skipped("none")}};
}

}  // namespace

TEST_CASE("people_get_a_line_for_each_check_and_then_the_remedies") {
  const Paint plain(false);
  std::string text;
  for (const auto& one : mixed_results()) text += print_line(one, plain);
  CHECK(text + print_remedies(mixed_results(), plain) == R"(ok       config     good
failed   links      n2: down (and 1 more)
skipped  paths      none

What to do
failed   links      n2: down
           do       plug it in
warning  links      slow
           do       wait

3 checks: 1 failed, 0 with warnings, 1 skipped, 1 ok
)");
}

TEST_CASE("a_command_is_not_wrapped") {
  const std::string command = "`pcs stonith update wardom power_timeout=77 pcmk_off_timeout=92s`";
  const Results results{
      {"pacemaker", failed("", "short", "on any one of the hosts, run " + command)}};
  CHECK_THAT(print_remedies(results, Paint(false)),
             Catch::Contains("run\n") && Catch::Contains(command));
}

TEST_CASE("programs_get_stable_keys") {
  CHECK(mapping::write(report_of("n1", mixed_results())) ==
        boost::json::parse(R"json({"host": "n1", "passed": false,
    "checks": [{"check": "config", "outcome": "ok", "summary": "good", "findings": []},
      {"check": "links", "outcome": "failed", "summary": "n2: down (and 1 more)", "findings": [
        {"severity": "warning", "where": null, "what": "slow", "do": "wait", "id": null},
        {"severity": "failed", "where": "n2", "what": "down", "do": "plug it in", "id": null}]},
      {"check": "paths", "outcome": "skipped", "summary": "none", "findings": []}]})json"));
}

TEST_CASE("warnings_and_skipped_checks_pass") {
  auto results = mixed_results();
  results[1].result.findings.pop_back();
  CHECK(has_passed(results));
}

TEST_CASE("results_survive_the_way_between_processes") {
  for (const auto& one : mixed_results())
    CHECK(told(parse_result(serialize_result(one.result))) == told(one.result));
  CHECK(told(parse_result(serialize_result(failed("/srv/\xff", "größe", "x")))) ==
        "failed [/srv/ÿ|größe|x]");
}

TEST_CASE("foreign_text_cannot_steer_the_terminal") {
  const Results results{{"bmc", failed("", "\033[2J", "\033[2J")}};
  const Paint plain(false);
  CHECK_THAT(print_line(results[0], plain) + print_remedies(results, plain),
             !Catch::Contains("\033"));
}

}  // namespace wardom::doctor
