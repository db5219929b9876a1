// Samples in the history: thinning, rates, clocks that jump, the size, and the drives.
#include <cmath>

#include "health_store_fixture.hpp"
#include "libha/features/health/query/merge.hpp"
#include "libha/features/health/store/drives.hpp"
#include "libha/features/health/store/frame.hpp"

namespace wardom::health_store {

using core::metric::kFanRpm;

TEST_CASE_METHOD(StoreFixture, "min_mean_and_max_survive_thinning_and_restarts") {
  for (const double rpm : {1000, 4000, 1000}) {
    record(sample_of(kFanRpm, rpm));
    restart();
  }
  write();
  CHECK(trouble().empty());
  CHECK(points({.series = "rpm"}).size() == 3);
  const Query first_minute{.until_ms = kTestStartMs + 60'000, .series = "rpm"};
  std::vector<std::int64_t> steps;
  pass(kTestDay);
  for (int day = 1; day < 420; ++day) {
    record(sample_of(kFanRpm, 7), kTestDay);
    if (day != 3 && day != 10 && day != 60 && day != 419) continue;
    const auto thinned = points(first_minute);
    REQUIRE(thinned.size() == 1);
    const auto& summary = thinned[0].summary;
    CHECK(summary == Summary{1000, 2000, 4000, 3});
    auto query = first_minute;
    query.show = Show::points;
    steps.push_back(ask(query).at("step_ms").as_int64() / 1000);
  }
  CHECK(steps == std::vector<std::int64_t>{60, 600, 3600, 86'400});
}

TEST_CASE_METHOD(StoreFixture, "counters_become_rates_across_wraps_and_resets") {
  const double wrap = std::ldexp(1.0, 32);
  for (const double packets : {wrap - 1500, wrap - 500, 500.0, 1500.0, 20.0, 1020.0})
    record(sample_of(core::metric::kPackets, packets));
  const auto rates = points({.series = "packets"});
  REQUIRE(rates.size() == 4);
  for (const auto& one : rates) CHECK(one.summary.mean == 100);

  auto errors = sample_of(core::metric::kErrors, 5);
  record(errors, 1h);
  errors.parts[0].measures[0].value = 8;
  record(errors);
  errors.parts[0].serial = "another";
  errors.parts[0].measures[0].value = 900;
  record(errors);
  REQUIRE(points({.series = "errors"}).size() == 1);
  CHECK(points({.series = "errors"})[0].summary.mean == 3);
  CHECK(ask({.show = Show::points, .series = "errors"}).at("unit") == "/h");
}

TEST_CASE_METHOD(StoreFixture, "series_is_found_by_a_unique_part_of_its_name") {
  for (const char* part : {"FAN1", "FAN10", "a\x1b[2Jb\xc2\x9b"})
    record(sample_of(kFanRpm, 1, part));
  const auto asked = [&](const char* series) {
    return ask({.show = Show::points, .series = series});
  };
  CHECK(asked("fan1").at("series") == "fan/FAN1/rpm");
  CHECK(asked("n10").at("series") == "fan/FAN10/rpm");
  CHECK(asked("2J").at("series") == "fan/a?[2Jb?/rpm");
  CHECK(asked("rpm").at("candidates").as_array().size() == 3);
  CHECK(asked("volts").at("candidates").as_array().empty());
  CHECK(ask({.about = "n1"}).at("series").as_array().size() == 3);
  CHECK(ask({.about = "n2"}).at("known") == false);
}

TEST_CASE_METHOD(StoreFixture, "answers_are_bounded") {
  core::Sample many{.source = "many"};
  for (int part = 0; part < 1500; ++part)
    many.parts.push_back(sample_of(kFanRpm, 0.1, std::to_string(part).c_str()).parts[0]);
  record(many);
  std::size_t listed = 0;
  for (Query query;;) {
    const auto answer = ask(query);
    CHECK(boost::json::serialize(answer).size() < 48 * 1024);
    listed += answer.at("series").as_array().size();
    if (answer.at("more") == false) break;
    query.after = answer.at("series").as_array().back().at("name").as_string();
  }
  CHECK(listed == 1500);
  for (int second = 0; second < 1001; ++second, pass(1s)) store->add(sample_of(kFanRpm, 1), now);
  write();
  CHECK(points({.series = "FAN 1"}).size() <= health_query::kMaxPoints);
  CHECK(points({.series = "FAN 1", .points = 10}).size() <= 10);
}

TEST_CASE_METHOD(StoreFixture, "clock_that_jumps_neither_wipes_nor_wedges") {
  const auto jump_ms =
      GENERATE(std::int64_t{20}, std::int64_t{-30}, std::int64_t{-90}, std::int64_t{5000}) * 365 *
      86'400'000;
  for (int hour = 0; hour < 12; ++hour) record(sample_of(kFanRpm, 1), 1h);
  const Query before{.until_ms = now.wall.ms, .series = "rpm"};
  now.wall.ms += jump_ms;
  for (int hour = 0; hour < 30; ++hour) record(sample_of(kFanRpm, 2), 1h);
  now.wall.ms -= jump_ms;
  CHECK(points(before).size() == 12);
  for (int hour = 0; hour < 30; ++hour) record(sample_of(kFanRpm, 3), 1h);
  for (int reading = 0; reading < 6; ++reading) record(sample_of(kFanRpm, 4));
  CHECK(points({.since_ms = now.wall.ms - 60'000, .series = "rpm"}).size() == 6);
  CHECK(points(before).size() == 12);
  CHECK(trouble().empty());
}

TEST_CASE_METHOD(StoreFixture, "size_is_a_hard_bound_and_the_finest_go_first") {
  options.max_mib = 6;
  restart();
  std::uintmax_t largest = 0;
  for (std::uint64_t round = 0; round < 240; ++round) {
    store->add(sample_of(kFanRpm, static_cast<double>(round)), now);
    record(guests_sample(1 + round * 30, 150, 1), 30min);  // 30 leave, and 30 come
    largest = std::max(largest, bytes_on_disk());
    REQUIRE(trouble().empty());
  }
  CHECK(largest <= 6 * 1024 * 1024);
  const auto first =
      ask({.show = Show::points, .until_ms = kTestStartMs + 60'000, .series = "rpm"});
  CHECK(first.at("step_ms").as_int64() > 600'000);
  CHECK(health_query::point_from(mapping::read<api::History>(first).value().points->at(0))
            .summary.min == 0);
  CHECK(points({.about = "g7300", .since_ms = now.wall.ms - 3'600'000, .series = "cpu"}).size() ==
        1);
  CHECK(ask({.about = "g1"}).at("known") == false);
}

TEST_CASE_METHOD(StoreFixture, "file_shrinks_to_a_smaller_size") {
  for (int round = 0; round < 40; ++round) record(guests_sample(1, 1000, round), 1h);
  REQUIRE(bytes_on_disk() > 7 * 1024 * 1024);
  options.max_mib = 6;
  restart();
  write();
  CHECK(trouble().empty());
  CHECK(bytes_on_disk() <= 6 * 1024 * 1024);
  CHECK(ask({.about = "g1"}).at("series").at(0).at("readings") == 40);
}

TEST_CASE_METHOD(StoreFixture, "drive_is_kept_whole_at_each_change_and_daily") {
  const double large = 4'295'032'833;  // more digits than a sample has
  double hours = 100;
  for (const double pending : {0.0, 0.0, 0.0, large, large})
    record(drive_sample(pending, ++hours), 1h);
  pass(kTestDay);
  record(drive_sample(large, 130));
  store->set_emptied(true);
  auto failing = drive_sample(large, 130);
  failing.parts[0].condition = core::Condition::failed;
  failing.parts[0].says = "SMART status FAILED";
  const auto last_seen = now.wall;
  record(failing, 1h);
  auto other = drive_sample(0);
  other.parts[0].serial = "S2";
  record(other);

  const auto drives = read_drives(options.file);  // while it is open
  REQUIRE(drives);
  REQUIRE(drives.value().size() == 2);
  const auto& drive = drives.value()[0];
  CHECK(drive.model == "Model 1");
  CHECK(drive.last_seen == last_seen);
  CHECK(drive.source_last_read > last_seen);
  CHECK(drive.host_emptied);
  REQUIRE(drive.readings.size() == 4);
  CHECK(drive.readings[1].measures == drive_sample(large, 104).parts[0].measures);
  CHECK_FALSE(drive.readings[2].host_emptied);
  CHECK(drive.readings[3].condition == core::Condition::failed);
  CHECK(drive.readings[3].says == "SMART status FAILED");
  store.reset();
  CHECK(read_drives(options.file, "S2").value().size() == 1);
  CHECK(std::distance(fs::directory_iterator(options.file.parent_path()), {}) == 1);
  CHECK_THAT(read_drives(folder.path / "none").error().message, Catch::Contains("No such file"));
}

TEST_CASE("guest_history_is_merged_over_hosts") {
  StoreFixture first;
  StoreFixture second;
  StoreFixture third;
  first.record(guests_sample(1, 1, 1));
  second.pass(20s);
  second.record(guests_sample(1, 1, 3));
  third.write();
  const auto merged = [&](Query query) {
    query.about = "g1";
    query.until_ms = kTestStartMs + 60'000;
    return health_query::merge(query.show,
                               {first.history(query), second.history(query), third.history(query)});
  };
  CHECK(merged({.show = Show::points, .series = "cpu"}).points.value().size() == 2);
  CHECK(health_query::summary_of_entry(std::get<1>(merged({}).series).at(0)) ==
        Summary{1, 2, 3, 2});

  auto namesake = guests_sample(2, 1, 9);
  namesake.guests[0].name = "g1";
  third.pass(40s);
  third.record(namesake);
  CHECK(health_query::summary_of_entry(std::get<1>(merged({}).series).at(0)) ==
        Summary{9, 9, 9, 1});
}

TEST_CASE("merged_events_end_where_a_host_has_left_some_out") {
  const auto event = [](std::int64_t at_ms, std::int64_t id) {
    return api::HistoryEvent{.id = id, .at_ms = at_ms};
  };
  const auto page = [](std::vector<api::HistoryEvent> events, bool more) {
    return api::History{.known = true, .events = std::move(events), .more = more};
  };
  const auto merged =
      health_query::merge(Show::events, {page({event(9, 1), event(7, 2)}, true),
                                         page({event(9, 1), event(8, 3), event(2, 4)}, false)});
  CHECK(mapping::write(merged.events) ==
        mapping::write(std::vector{event(9, 1), event(8, 3), event(7, 2)}));
  CHECK(merged.more == true);
}

}  // namespace wardom::health_store
