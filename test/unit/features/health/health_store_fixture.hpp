// A store in a folder of its own, with clocks that the test moves.
#pragma once

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "libha/features/health/store/schema.hpp"
#include "libha/features/health/store/store.hpp"

namespace wardom::health_store {

namespace fs = std::filesystem;
using health_query::Query;
using health_query::Show;
using namespace std::chrono_literals;

inline constexpr std::int64_t kTestStartMs = 1'800'057'600'000;  // a midnight in UTC
inline constexpr std::chrono::hours kTestDay{24};

inline core::Sample sample_of(core::Metric metric, double value, const char* part = "FAN 1") {
  return {
      .source = "test",
      .parts = {{.component = core::Component::fan, .name = part, .measures = {{metric, value}}}}};
}

inline core::Sample drive_sample(double pending, double hours = 100) {
  return {.source = "smartctl",
          .parts = {{.component = core::Component::disk,
                     .name = "sda",
                     .serial = "S1",
                     .model = "Model 1",
                     .condition = core::Condition::ok,
                     .measures = {{core::metric::kSmart197, pending},
                                  {core::metric::kPowerOnHours, hours}}}}};
}

// Guests g<first> and the following ones, each with all its series.
inline core::Sample guests_sample(std::uint64_t first, std::uint64_t count, double load) {
  core::Sample sample{.source = "libvirt"};
  for (auto number = first; number < first + count; ++number) {
    const auto digits = std::to_string(number);
    sample.guests.push_back({GuestId{*parse_bits(std::string(32 - digits.size(), '0') + digits)},
                             "g" + digits, 2, load, load, load, load, load, load});
  }
  return sample;
}

inline std::string content_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

struct TestFolder {
  TestFolder() {
    auto pattern = (fs::temp_directory_path() / "wardom-history-XXXXXX").string();
    path = ::mkdtemp(pattern.data());
  }
  ~TestFolder() {
    std::error_code ignored;
    fs::remove_all(path, ignored);
  }
  fs::path path;
};

struct StoreFixture {
  void restart() {
    store.reset();
    store.emplace(options);
  }
  void pass(Duration time) {
    now.steady = now.steady + time;
    now.wall.ms += whole_ms(time);
  }
  void write() {
    do {
      store->write(now.wall);
    } while (store->is_due());
  }
  // Writes it, and lets time pass.
  void record(const core::Sample& sample, Duration then = 10s) {
    store->add(sample, now);
    write();
    pass(then);
  }
  [[nodiscard]] std::string trouble() const {
    return store->trouble() ? store->trouble()->what + "; " + store->trouble()->remedy : "";
  }
  [[nodiscard]] std::uintmax_t bytes_on_disk() const {
    std::uintmax_t bytes = 0;
    for (const auto& entry : fs::directory_iterator(options.file.parent_path()))
      bytes += entry.file_size();
    return bytes;
  }

  // By default from the start until now.
  boost::json::value ask(Query query) {
    if (query.since_ms == 0) query.since_ms = kTestStartMs;
    if (query.until_ms == 0) query.until_ms = now.wall.ms + 1;
    auto answer = store->answer(query);
    INFO((answer ? "" : answer.error().message));
    REQUIRE(answer);
    return std::move(answer).value();
  }
  api::History history(const Query& query) {
    return mapping::read<api::History>(ask(query)).value();
  }
  std::vector<health_query::Point> points(Query query) {
    query.show = Show::points;
    const auto answer = history(query);
    std::vector<health_query::Point> all;
    for (const auto& one : answer.points.value()) all.push_back(health_query::point_from(one));
    return all;
  }
  // Of all pages, the newest first.
  std::vector<boost::json::value> events(const std::string& about = {}) {
    Query query{Show::events, about, 1, health_query::kLastSecond * 1000};
    std::vector<boost::json::value> all;
    for (;;) {
      const auto answer = ask(query);
      REQUIRE(boost::json::serialize(answer).size() < 48 * 1024);
      for (const auto& one : answer.at("events").as_array()) all.push_back(one);
      if (answer.at("more") == false) return all;
      query.before_ms = all.back().at("at_ms").as_int64();
      query.before_id = all.back().at("id").as_int64();
    }
  }

  TestFolder folder;
  RecorderOptions options{.file = folder.path / "health" / "history.db",
                          .recoveries = folder.path / "recoveries.jsonl",
                          .migrations = folder.path / "migrations.jsonl",
                          .host = "n1",
                          .host_id = HostId{1}};
  std::optional<Store> store{std::in_place, options};
  Moment now{{1h}, {kTestStartMs}};
};

}  // namespace wardom::health_store
