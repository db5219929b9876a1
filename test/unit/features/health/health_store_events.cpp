// Findings, faults and actions in the history, and the files of wardomd that it takes over.
#include <algorithm>
#include <sstream>

#include "health_store_fixture.hpp"

namespace wardom::health_store {
namespace {

constexpr const char* kGuestUuid = "5e2f0a8c-7c1d-4a35-9d0e-0f4b8f7a1c22";

void append_to(const fs::path& file, const std::string& text) {
  std::ofstream(file, std::ios::app | std::ios::binary) << text;
}

std::string step_line(int number, int host = 1, char recovery = 'a') {
  return R"({"recovery":")" + std::string(32, recovery) + R"(","at_ms":5000,"host":)" +
         std::to_string(host) + R"(,"step":"power","text":"step )" + std::to_string(number) +
         R"(","later_key":[1]})" + "\n";
}

std::string migration_line(int revision, const char* state) {
  return R"({"format":1,"id":"0123456789ab","revision":)" + std::to_string(revision) +
         R"(,"guest":"web","uuid":")" + kGuestUuid + R"(","cause":"command","state":")" + state +
         R"(","from":"n1","to":"n2","asked_at_ms":7000})" + "\n";
}

}  // namespace

TEST_CASE_METHOD(StoreFixture, "released_recoveries_are_taken_over_whole") {
  fs::copy_file(WARDOM_RELEASED_DIR "/recoveries.jsonl", options.recoveries);
  const auto released = content_of(options.recoveries);
  write();
  restart();
  write();
  const auto taken = events();
  std::istringstream lines(released);
  std::size_t count = 0;
  for (std::string line; std::getline(lines, line); ++count)
    CHECK(std::ranges::count(taken, boost::json::parse(line),
                             [](const auto& event) { return event.at("record"); }) == 1);
  CHECK(count > 10);
  CHECK(taken.size() == count);
  CHECK(content_of(options.recoveries) == released);
}

TEST_CASE_METHOD(StoreFixture, "lines_are_followed_through_rotation_and_torn_writes") {
  for (int number = 0; number < 700; ++number) append_to(options.recoveries, step_line(number));
  const auto half = step_line(700);
  append_to(options.recoveries, half.substr(0, 50));
  write();
  CHECK(events().size() == 700);

  append_to(options.recoveries, half.substr(50) + step_line(701) + R"({"recovery":"torn)");
  fs::rename(options.recoveries, beside(options.recoveries, ".old"));
  append_to(options.recoveries, step_line(702) + step_line(702) + half.substr(0, 50) +
                                    step_line(703) + std::string(70'000, '\xff') + "\n" +
                                    step_line(704));
  write();
  const auto taken = events();
  const auto kind = [](const auto& event) { return std::string(event.at("kind").as_string()); };
  CHECK(std::ranges::count(taken, "recovery", kind) == 705);
  CHECK(std::ranges::count(taken, "unreadable", kind) == 4);  // the long one in two pieces
  CHECK(ask({.show = Show::events}).at("unreadable_lines") == 4);
  CHECK(taken.back().at("record").at("later_key").at(0) == 1);
  CHECK(trouble().empty());
}

TEST_CASE_METHOD(StoreFixture, "host_has_its_own_events_and_the_recoveries_it_had_a_part_in") {
  append_to(options.recoveries, step_line(1, 2, 'a') + step_line(2, 1, 'a') + step_line(3, 2, 'b') +
                                    step_line(4, 1, '0') + step_line(5, 2, '0'));
  write();
  std::vector<std::string> told;
  for (const auto& event : events())
    told.push_back(std::string(event.at("kind").as_string()) +
                   std::string(event.at("what").as_string()));
  std::ranges::sort(told);
  CHECK(told == std::vector<std::string>{"eventstep 4", "recoverystep 1", "recoverystep 2"});
}

TEST_CASE_METHOD(StoreFixture, "migration_is_listed_once_and_outlives_its_file") {
  append_to(options.migrations, migration_line(1, "queued") + migration_line(2, "running"));
  write();
  fs::remove(options.migrations);
  append_to(options.migrations, migration_line(3, "done"));
  write();
  fs::remove(options.migrations);
  write();
  for (const char* about : {"", "web", kGuestUuid}) {
    REQUIRE(events(about).size() == 1);
    CHECK(events(about)[0].at("what") == "web from n1 to n2 (command): done");
  }
}

TEST_CASE_METHOD(StoreFixture, "finding_begins_once_and_ends_also_across_a_restart") {
  core::Finding finding{.component = core::Component::fan, .rule = "stopped", .what = "0 RPM"};
  store->set_findings({finding}, now.wall);
  CHECK(store->is_due());
  write();
  pass(kTestDay);
  finding.what = "still 0 RPM";
  store->set_findings({finding}, now.wall);
  CHECK_FALSE(store->is_due());
  restart();
  store->set_findings({finding}, now.wall);
  write();
  const auto lately = [&] {
    return ask({.show = Show::events, .since_ms = now.wall.ms - 1000}).at("events").as_array();
  };
  REQUIRE(lately().size() == 1);
  CHECK(lately()[0].at("at_ms") == kTestStartMs);
  CHECK(lately()[0].at("ended_ms").is_null());
  CHECK(lately()[0].at("what") == "watch: 0 RPM");
  restart();
  store->set_findings({}, now.wall);
  write();
  CHECK(lately().at(0).at("ended_ms") == now.wall.ms);
  pass(1h);
  CHECK(lately().empty());
}

TEST_CASE_METHOD(StoreFixture, "flood_of_faults_pushes_nothing_else_out") {
  options.max_mib = 6;
  restart();
  store->add_action("restarted libvirtd", now.wall);
  record(drive_sample(1));
  const core::Sample once{.source = "ipmi", .events = {{.id = "7", .text = "ECC"}}};
  record(once);
  record(once);
  CHECK(events().size() == 2);
  for (int round = 0; round < 30; ++round) {
    core::Sample flood{.source = "kernel"};
    for (int entry = 0; entry < 256; ++entry)
      flood.events.push_back(
          {.id = std::to_string(round * 256 + entry), .text = std::string(900, 'x')});
    record(flood);
    REQUIRE(bytes_on_disk() <= 6 * 1024 * 1024);
  }
  CHECK(trouble().empty());
  CHECK(events().back().at("what") == "restarted libvirtd");
  CHECK(read_drives(options.file).value().at(0).readings.size() == 1);
}

}  // namespace wardom::health_store
