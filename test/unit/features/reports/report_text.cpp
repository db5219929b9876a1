#include <boost/json.hpp>
#include <catch2/catch.hpp>

#include "libha/wire/ring_messages.hpp"
#include "report_samples.hpp"

using namespace wardom;
using namespace wardom::report;

TEST_CASE("report_round_trips_through_json") {
  const auto report = sample(1);
  CHECK(from_json(to_json(report)).value() == report);
  Report least;
  least.id = report.id;
  least.event = "test";
  CHECK(from_json(to_json(least)).value() == least);
}

TEST_CASE("report_has_the_time_in_utc_and_null_for_what_is_not_there") {
  auto report = sample(0);
  report.guest.clear();
  const auto json = boost::json::parse(to_json(report));
  CHECK(json.at("at").as_string() == "2026-12-19T15:04:05.007Z");
  CHECK(json.at("guest").is_null());
  CHECK(json.at("guest_uuid").as_string() == "04050000-0000-0000-0000-000000000000");
}

TEST_CASE("report_with_a_long_text_is_cut_between_characters") {
  auto report = sample(1);
  for (int i = 0; i < 5000; ++i) report.text += "ä";
  const auto text = to_json(report);
  CHECK(text.size() <= wire::kMaxReportBytes);
  const auto cut = from_json(text).value().text;  // JSON takes no half of a character
  CHECK(cut.size() > 1000);
  CHECK(report.text.starts_with(cut));
}

TEST_CASE("report_is_refused_without_id_or_event_and_when_it_is_none") {
  for (const char* text : {"", "[]", "{}", R"({"id":"01","event":"test"})",
                           R"({"id":"01020300000000000000000000000000"})", "{\"id\":"})
    CHECK_FALSE(from_json(text));
  CHECK(from_json(R"({"id":"01020300000000000000000000000000","event":"later","new":[1]})"));
}

TEST_CASE("headline_names_the_guest_or_else_the_host") {
  auto report = sample(1);
  CHECK(headline(report) == "Wardom lab: wärter: guest-restarted");
  report.guest.clear();
  CHECK(headline(report) == "Wardom lab: n2: guest-restarted");
  CHECK(letter(report).find("`wardomctl timeline 060700000000`") != std::string::npos);
}
