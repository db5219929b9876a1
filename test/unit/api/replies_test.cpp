// The reply types, against what released programs have answered.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <fstream>
#include <iterator>

#include "libha/api/commands.hpp"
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

template <class Command>
void check_is_read_whole(const std::string& release) {
  CAPTURE(release);
  std::string name(Command::kPrintedBy);
  std::ranges::replace(name, ' ', '-');
  std::ifstream file(RELEASED + release + "/json/" + name + ".json");
  const auto old = boost::json::parse(std::string(std::istreambuf_iterator<char>(file), {}));
  const auto reply = reply_in<Command>(old);
  INFO((reply ? "" : reply.error().message));
  REQUIRE(reply.has_value());
  check_is_within(old, mapping::write(reply.value()));
}

}  // namespace

TEMPLATE_TEST_CASE("a_released_answer_is_read_whole", "", GetStatus, GetKeyStatus, ListHosts,
                   ShowHost, ListGuests, ShowGuest, ListReports) {
  for (const auto* release : {"212e04c", "ed687a8", "a3aa4e31"})
    check_is_read_whole<TestType>(release);
}

TEST_CASE("an_answer_that_only_some_releases_have_recorded_is_read_whole") {
  check_is_read_whole<AskWhatIf>("212e04c");
  check_is_read_whole<AskWhatIf>("a3aa4e31");
  check_is_read_whole<ReadDevices>("212e04c");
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
