// The reply types, against what released programs have answered.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "libha/api/all_commands.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::api {
namespace {

// Each key of `old` is in `now`, with the same value.
void check_is_within(const boost::json::value& old, const boost::json::value& now) {
  if (const auto* object = old.if_object()) {
    for (const auto& field : *object) {
      INFO(field.key());
      REQUIRE(now.as_object().contains(field.key()));
      check_is_within(field.value(), now.at(field.key()));
    }
  } else if (const auto* list = old.if_array()) {
    REQUIRE(now.as_array().size() == list->size());
    for (std::size_t i = 0; i < list->size(); ++i) check_is_within(list->at(i), now.at(i));
  } else {
    CHECK(old == now);
  }
}

template <class Enum>
void check_words_are_the_cores() {
  std::size_t count = 0;
  for (; std::string_view(core::to_text(static_cast<Enum>(count))) != "?"; ++count)
    CHECK(word_of(static_cast<Enum>(count)) == core::to_text(static_cast<Enum>(count)));
  CHECK(count == mapping::enumerators<Enum>().words.size());
}

// Of each release that has recorded an answer of that name.
template <class Command>
void check_is_read_whole(const std::string& name = std::string(Command::kName)) {
  int recorded = 0;
  for (const auto* release : {"212e04c", "ed687a8", "a3aa4e31"}) {
    std::ifstream file(std::filesystem::path(RELEASED) / release / "json" / (name + ".json"));
    if (!file) continue;
    ++recorded;
    CAPTURE(release, name);
    const auto old = boost::json::parse(std::string(std::istreambuf_iterator<char>(file), {}));
    const auto reply = reply_in<Command>(old);
    INFO((reply ? "" : reply.error().message));
    REQUIRE(reply.has_value());
    check_is_within(old, mapping::write(reply.value()));
  }
  CHECK(recorded > 0);
}

}  // namespace

TEMPLATE_TEST_CASE("a_released_answer_is_read_whole", "", GetStatus, GetKeyStatus, ListHosts,
                   ShowHost, ListGuests, ShowGuest, ListReports, AskWhatIf, VerifyAudit,
                   PlanBalance, GetBalanceStatus, CheckGuest, ListUnprotected, MigrateGuest,
                   ListRules, SetGuest, GetHealth, ListMigrations, ShowMigration, ListRoles,
                   GetTimeline, ListRecoveries, WhoAmI) {
  check_is_read_whole<TestType>();
}

TEST_CASE("a_released_answer_of_another_name_is_read_whole") {
  check_is_read_whole<ReadDevices>("quorum-status");
  check_is_read_whole<MigrateGuest>("guest-migrate-dry-run");
  check_is_read_whole<GetHealth>("health-host");
  check_is_read_whole<AskWhy>("why-host");
  check_is_read_whole<AskWhy>("why-guest");
}

TEST_CASE("a_status_without_a_key_is_not_taken_for_a_calm_one") {
  auto status = mapping::write_object(Status{});
  status.erase("split_groups");
  CHECK_THAT(reply_in<GetStatus>(status).error().message,
             Catch::Contains(R"("split_groups" is missing)"));
}

TEST_CASE("a_silent_host_is_not_taken_for_one_without_guests") {
  UnprotectedGuests found{.silent_hosts = {"n1"}, .running = {{"g5", "n2"}}, .silent = {"n1 (x)"}};
  CHECK_FALSE(found.running_on("n1"));
  CHECK(found.running_on("n2") == std::vector<std::string>{"g5"});
  found.silent_hosts.clear();
  CHECK_FALSE(found.running_on("n1"));
}

TEST_CASE("every_state_of_the_core_has_its_word") {
  check_words_are_the_cores<HostState>();
  check_words_are_the_cores<HealthState>();
  check_words_are_the_cores<FailureResponse>();
  check_words_are_the_cores<IsolationResponse>();
}

}  // namespace wardom::api
