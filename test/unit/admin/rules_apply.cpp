// `guest apply` against a daemon whose view lags behind what it has accepted.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "libha/admin/rules/apply.hpp"

namespace wardom::rules {
namespace {

namespace json = boost::json;

json::object with_priority(int priority) {
  return {{"priority", priority}, {"apart", json::array()}, {"after", json::array()}};
}

struct LaggingDaemon {
  control::Answer answer(const json::object& request) {
    const std::lock_guard lock(mutex);
    control::Answer reply;
    if (request.at("do") == "guest-set") {
      const std::string guest(request.at("guest").as_string());
      if (guest == "refused") return reply;
      stored[guest] = request.at("priority").to_number<int>();
      polls_until_shown = 3;
    } else {
      if (--polls_until_shown <= 0) shown = stored;
      const auto asked = mapping::read<api::RulesPlanRequest>(request).value();
      api::RulesPlan plan;
      plan.guests.emplace();
      for (const auto& one : asked.guests)
        plan.guests->push_back({.before = with_priority(shown[one.uuid]), .after = one.rules});
      reply.result = mapping::write(plan);
    }
    reply.exit_code = kDone;
    return reply;
  }

  std::mutex mutex;
  std::map<std::string, int> stored;
  std::map<std::string, int> shown;
  int polls_until_shown{0};
};

}  // namespace

TEST_CASE("a_change_that_does_not_show_yet_is_put_back_too") {
  LaggingDaemon daemon;
  const auto outcome =
      apply_rules([&](const json::object& request) { return daemon.answer(request); },
                  {{"g1", "g1", false, {}, with_priority(0), with_priority(7)},
                   {"refused", "refused", false, {}, with_priority(0), with_priority(7)}},
                  {});
  CHECK(outcome.code == kFailed);
  CHECK(outcome.errors.back() == "all guests are as they were before");
  CHECK(daemon.stored.at("g1") == 0);
}

TEST_CASE("an_exported_file_reads_back_whatever_the_names") {
  const ListedGuest guest{"a \"b\"\n[[guest]] größe", "", {"pci:0000:03:00.0"}, with_priority(-3)};
  const auto file = parse_rules(rules_text({guest}));
  REQUIRE(file.problems.empty());
  REQUIRE(file.guests.size() == 1);
  CHECK(file.guests[0].name == guest.name);
  CHECK(file.guests[0].waive == guest.waive);
  CHECK(file.guests[0].rules == guest.rules);
}

TEST_CASE("a_misspelled_value_is_shown_as_it_should_be") {
  const auto refusal = [](const std::string& line) {
    return parse_rules("[[guest]]\nname = \"g1\"\n" + line).problems.at(0).what;
  };
  CHECK_THAT(refusal("pinned = yes"), Catch::Contains("pinned = true"));
  CHECK_THAT(refusal("pinned = \"no\""), Catch::Contains("pinned = false"));
  CHECK_THAT(refusal("apart = \"db\""), Catch::Contains("apart = [\"db\"]"));
}

TEST_CASE("a_file_of_another_form_is_refused") {
  for (const char* text : {"[guest]\nname = \"g1\"", "guest = [1]", "[[guests]]", "[[guest]]",
                           "[[guest]]\nname = \"g1\"\nafter = \"g2\""})
    CHECK(parse_rules(text).problems.size() == 1);
}

}  // namespace wardom::rules
