// `why` and `timeline` of recorded steps, and the files and texts behind them.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <utility>

#include "libha/features/timeline/history/last_run.hpp"
#include "libha/features/timeline/history/plain_words.hpp"
#include "test/unit/features/api_fixture.hpp"

namespace wardom::daemon {
namespace {

// Steps about host n2 and one guest, as n1 has them. Recovery 0: an event of the host.
struct HistoryFixture : ApiFixture {
  void add(std::uint8_t recovery, std::int64_t at_ms, const char* name, std::string text = "",
           bool of_guest = false, HostId host = HostId{2}) {
    wire::StepMessage step{HostId{1}, {}, {kNowMs + at_ms},     host,
                           {},        "", core::StepName(name), std::move(text)};
    step.recovery.bytes[0] = recovery;
    step.guest.bytes[0] = of_guest ? 1 : 0;
    sight();
    hosts->domain.hosts[0]->loop->remember(step);
  }
  void restart(std::uint8_t recovery, std::int64_t at_ms, HostId to = HostId{1}) {
    add(recovery, at_ms - 500, "assigned", "", true, to);
    add(recovery, at_ms, "running", "", true, to);
  }
  boost::json::value timeline() { return ask({{"do", "timeline"}}).at("result"); }
  boost::json::value outage() { return timeline().at("guests").at(0); }
};

}  // namespace

TEST_CASE_METHOD(HistoryFixture, "a_hosts_late_word_narrows_the_down_time") {
  add(1, 0, "last-write");
  add(1, 30'000, "last-sign");
  add(1, 32'000, "verdict", "dead, by rebooted: x");
  restart(1, 35'000);
  CHECK(timeline().at("cause") == "heartbeat-loss");
  CHECK(outage().at("down_ms") == 35'000);
  CHECK(outage().at("down_bound") == "at-most");

  add(0, 100, "storage-lost");
  add(0, 14'000, "last-io", "", true);
  add(0, 15'000, "kill", "wardom-keeper kills the protected guests of host 2");
  CHECK(timeline().at("cause") == "storage-loss");
  CHECK(timeline().at("first_sign") == kNowMs + 100);
  CHECK(outage().at("down_ms") == 21'000);
  const auto why = boost::json::serialize(ask({{"do", "why"}, {"about", "n2"}}));
  CHECK_THAT(why, Catch::Contains("kills the protected guests of n2"));
  CHECK_THAT(why, Catch::Contains("cause: the host lost its storage"));
}

TEST_CASE_METHOD(HistoryFixture, "a_down_time_without_a_known_beginning_says_so") {
  add(1, 0, "verdict", "dead, by lease-expired: x");
  restart(1, 3000);
  CHECK(outage().at("down_ms") == 3000);
  CHECK(outage().at("down_bound") == "at-least");
}

TEST_CASE_METHOD(HistoryFixture, "a_new_decider_counts_from_the_sign_that_the_old_one_saw") {
  add(1, -900'000, "last-sign");
  add(1, -899'000, "heard-again");
  add(2, -600'000, "last-sign");
  add(3, -10'000, "unwatched");
  add(3, 0, "verdict", "dead, by operator: x");
  restart(3, 3000);
  CHECK(outage().at("down_ms") == 603'000);
}

TEST_CASE_METHOD(HistoryFixture, "a_guest_whose_new_host_dies_is_down_since_the_first_death") {
  add(1, 0, "last-sign");
  add(1, 500, "verdict", "dead, by power-off: x");
  add(1, 600, "assigned", "", true, HostId{3});
  add(2, 20'000, "last-sign", "", false, HostId{3});
  add(2, 20'500, "verdict", "dead, by power-off: x", false, HostId{3});
  restart(2, 22'000);
  CHECK(outage().at("down_ms") == 22'000);
}

TEST_CASE_METHOD(HistoryFixture, "the_list_is_by_time_however_its_steps_arrive") {
  CHECK(ask({{"do", "timeline-list"}}).at("result").as_array().empty());
  add(1, 60'000, "yielded", "g: has crashed: ended, then yielded", true);
  add(1, 60'100, "unplaced", "", true, kNoHost);
  add(2, 0, "last-sign");
  add(2, 500, "verdict", "dead, by power-off: x");
  restart(2, 2000);
  for (std::uint8_t inquiry = 3; inquiry < 250; ++inquiry) add(inquiry, 70'000, "suspect");
  const auto list = ask({{"do", "timeline-list"}}).at("result").as_array();
  REQUIRE(list.size() == 2);
  CHECK(list[0].at("host") == "n2");
  CHECK(list[0].at("cause") == "power-loss");
  CHECK(list[0].at("proof") == "power-off");
  CHECK(list[0].at("longest_down_ms") == 2000);
  CHECK(list[1].at("cause") == "guest-crash");
  CHECK(list[1].at("longest_down_ms").is_null());
  CHECK(list[1].at("not_restarted") == list[1].at("guests"));
  CHECK(timeline().at("id") == list[1].at("id"));
}

TEST_CASE("stored_texts_are_shown_in_plain_words") {
  using history::in_plain_words;
  CHECK(in_plain_words("dead, by released: its own word, recorded there first: incarnation 2/1f "
                       "holds no guest any more, and starts none") ==
        "dead, by released: the host itself reports that its guests are gone");
  CHECK(in_plain_words("g1 to n2, generation 2: lowest CPU load (688 permille) of the 2 hosts") ==
        "g1 to n2: lowest CPU load (69%) of the 2 hosts");
  CHECK(in_plain_words("every guest of n1 is settled") ==
        "nothing is left to do for the guests of n1");
  for (const std::string other : {"", "every guest of ", "every guest of a b is settled",
                                  "CPU load (", "CPU load (99999999999 permille)"})
    CHECK(in_plain_words(other) == other);
}

TEST_CASE("the_last_run_is_found_by_the_next") {
  const needs_test::Storage storage;
  const auto file = storage.root + "/last-run";
  {
    history::LastRunFile first(file, "boot-a");
    CHECK_FALSE(first.found().alive.has_value());
    first.keep_current();
    while (!std::filesystem::exists(file)) std::this_thread::yield();
  }
  const auto age = std::chrono::hours{1};
  const auto found = history::LastRunFile(file, "boot-a").found();
  REQUIRE(found.alive.has_value());
  CHECK_FALSE(found.other_boot);
  std::filesystem::last_write_time(file, std::filesystem::last_write_time(file) - age);
  const auto later = history::LastRunFile(file, "boot-b").found();
  CHECK(later.other_boot);
  CHECK(later.alive == WallTime{found.alive->ms - whole_ms(age)});
}

TEST_CASE("a_watchdogs_boot_status_tells_of_its_reset") {
  const needs_test::Storage storage;
  for (const auto& [name, status] : {std::pair{"/watchdog0", 32}, std::pair{"/watchdog1", 1}}) {
    std::filesystem::create_directory(storage.root + name);
    std::ofstream(storage.root + name + "/bootstatus") << status << "\n";
  }
  CHECK(history::watchdog_caused_boot("/dev/watchdog", storage.root));
  CHECK_FALSE(history::watchdog_caused_boot("/dev/watchdog1", storage.root));
  CHECK_FALSE(history::watchdog_caused_boot("/dev/watchdog2", storage.root));
}

}  // namespace wardom::daemon
