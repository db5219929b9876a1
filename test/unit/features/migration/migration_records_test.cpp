// A migration's record, the file that keeps it, and the measure of its pause.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <string>
#include <thread>
#include <vector>

#include "libha/features/migration/log/guest_pause.hpp"
#include "libha/features/migration/log/migration_log.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"

namespace wardom::history {
namespace {

using std::chrono::milliseconds;

MigrationRecord sample_record(std::size_t number) {
  return {.id = std::to_string(100'000'000'000 + number),
          .revision = 1,
          .guest = GuestId{*parse_bits("5e2f0a8c-7c1d-4a35-9d0e-0f4b8f7a1c22")},
          .name = "wärter \"1\"",
          .by = "root on n3",
          .cause = core::MigrationCause::pacemaker,
          .from = "n1",
          .to = "n2",
          .state = MigrationState::done,
          .asked_at = WallTime{1000},
          .ended_at = WallTime{4000},
          .attempts = {{"n3", core::MigrationMethod::pre_copy, WallTime{1100}, "n3 is dead"},
                       {"n2", core::MigrationMethod::post_copy, WallTime{3000}}},
          .figures = {3000, 100, 48, 2, 20, 1 << 30, 3, true, std::nullopt}};
}

struct LogFile {
  [[nodiscard]] std::vector<MigrationRecord> reloaded() const {
    const MigrationLog log(path);
    return {log.records().begin(), log.records().end()};
  }

  needs_test::Storage storage;
  std::string path{storage.root + "/migrations.jsonl"};
};

}  // namespace

TEST_CASE_METHOD(LogFile, "migration_log_keeps_the_newest_revision") {
  auto record = sample_record(1);
  {
    MigrationLog log(path);
    log.put(record);
    record.revision = 3;
    record.state = MigrationState::unverified;
    log.put(record);
    log.put(sample_record(1));
    log.put(sample_record(2));
  }
  CHECK(reloaded() == std::vector{record, sample_record(2)});
}

TEST_CASE_METHOD(LogFile, "migration_log_loses_only_its_damaged_lines") {
  auto later_format = migration_line(sample_record(8));
  later_format.replace(later_format.find("\"format\":1"), 10, "\"format\":2");
  std::ofstream(path) << migration_line(sample_record(1)) << std::string(300, '\0') << "\n\n"
                      << std::string(200'000, '[') << "\n"
                      << later_format << migration_line(sample_record(2))
                      << migration_line(sample_record(9)).substr(0, 80);
  MigrationLog(path).put(sample_record(3));
  CHECK(reloaded() == std::vector{sample_record(1), sample_record(2), sample_record(3)});
}

TEST_CASE_METHOD(LogFile, "migration_log_is_bounded") {
  constexpr std::size_t kPut = kMaxMigrationLogLines + 10;
  {
    MigrationLog log(path);
    for (std::size_t i = 1; i <= kPut; ++i) log.put(sample_record(i));
  }
  const auto records = reloaded();
  REQUIRE(records.size() == kMaxLoggedMigrations);
  CHECK(records.back() == sample_record(kPut));
  CHECK(std::filesystem::file_size(path) <
        2 * kMaxLoggedMigrations * migration_line(records[0]).size());
}

TEST_CASE_METHOD(LogFile, "migration_log_tells_of_a_failed_write_and_catches_up") {
  path = storage.root + "/later/migrations.jsonl";
  {
    MigrationLog log(path);
    log.put(sample_record(1));
    while (log.trouble().empty()) std::this_thread::yield();
    CHECK_THAT(log.trouble(), Catch::Contains(path));
    std::filesystem::create_directory(storage.root + "/later");
    log.put(sample_record(2));
  }
  CHECK(reloaded() == std::vector{sample_record(1), sample_record(2)});
}

TEST_CASE_METHOD(LogFile, "migration_log_catches_up_after_a_failed_append") {
  std::ofstream(path) << migration_line(sample_record(0));
  std::vector records{sample_record(0)};
  {
    MigrationLog log(path);
    std::filesystem::remove(path);
    std::filesystem::create_directories(std::filesystem::path(path) / "in the way");
    const auto put = [&] { log.put(records.emplace_back(sample_record(records.size()))); };
    put();
    while (log.trouble().empty()) std::this_thread::yield();
    for (int i = 0; i < 20; ++i) put();
    std::filesystem::remove_all(path);
    put();
  }
  CHECK(reloaded() == records);
}

TEST_CASE("recorded_text_is_bounded_utf8") {
  CHECK(recorded_text("a\n\xe9") == "a é");
  CHECK(recorded_text(std::string(kMaxRecordedTextBytes - 1, 'a') + "é").size() ==
        kMaxRecordedTextBytes - 1);
}

TEST_CASE("pause_does_not_depend_on_the_targets_clock") {
  // It stops at 1000 and resumes at 1050. The answer leaves at 1080 and takes 2 of 10 ms in
  // transit.
  const auto measured = [](std::int64_t skew_ms) {
    return pause_between(WallTime{1000}, {WallTime{1050 + skew_ms}, milliseconds{30},
                                          milliseconds{10}, WallTime{1082}});
  };
  CHECK(measured(0)->length == milliseconds{50});
  for (const std::int64_t skew_ms : {-3'600'000, -9, -5, 2, 4, 3'600'000}) {
    const auto pause = measured(skew_ms);
    CHECK(std::chrono::abs(pause->length - milliseconds{50}) <= pause->error);
    CHECK(pause->error <= milliseconds{10});
  }
  CHECK_FALSE(pause_between(WallTime{1060}, {{}, milliseconds{30}, {}, WallTime{1082}}));
}

TEST_CASE("pause_watch_notes_the_first_resumption_and_the_last_stop") {
  using enum port::RunState;
  PauseWatch watch;
  const auto guest = sample_record(1).guest;
  std::int64_t now = 0;
  const auto see = [&](std::initializer_list<port::RunState> states) {
    for (const auto state : states) {
      port::GuestChanged changed;
      changed.now.guest = guest;
      changed.now.state = state;
      const std::vector<runtime::Arrival> arrivals{changed};
      ++now;
      watch.before_turn(arrivals, {Instant{milliseconds{now}}, WallTime{now}});
    }
  };
  see({running});
  CHECK_FALSE(watch.resumed_at(guest));
  see({paused, running, paused, paused, shut_off});
  CHECK(watch.paused_at(guest) == WallTime{4});
  see({paused, running, paused, running});
  CHECK(watch.resumed_at(guest)->wall == WallTime{8});
  CHECK_FALSE(watch.paused_at(guest));
}

}  // namespace wardom::history
