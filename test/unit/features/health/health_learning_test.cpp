// From generated drives to examples, fates, figures and the choice of the better model.
#include <catch2/catch.hpp>
#include <cstdint>
#include <string>
#include <type_traits>
#include <vector>

#include "agents/predict/evaluation.hpp"
#include "agents/predict/retraining.hpp"
#include "agents/predict/site_drives.hpp"
#include "agents/predict/xgboost_api.hpp"

#if __has_include(<xgboost/c_api.h>)
#include <xgboost/c_api.h>

#define CHECK_DECLARED(name) \
  CHECK(std::is_same_v<wardom::predict::xgboost_api::name, decltype(::name)>)

TEST_CASE("the_declared_functions_are_those_of_the_header_of_xgboost") {
  CHECK_DECLARED(XGBGetLastError);
  CHECK_DECLARED(XGDMatrixCreateFromMat);
  CHECK_DECLARED(XGDMatrixSetFloatInfo);
  CHECK_DECLARED(XGDMatrixFree);
  CHECK_DECLARED(XGBoosterCreate);
  CHECK_DECLARED(XGBoosterSetParam);
  CHECK_DECLARED(XGBoosterUpdateOneIter);
  CHECK_DECLARED(XGBoosterSaveModelToBuffer);
  CHECK_DECLARED(XGBoosterFree);
}
#endif

namespace wardom::predict {
namespace {

using core::Condition;
using health_store::Drive;
using health_store::DriveReading;

WallTime on_day(int day) { return {std::int64_t{day} * 86'400'000}; }

DriveReading read_on(int day, double pending, Condition condition = Condition::ok,
                     bool host_emptied = false) {
  return {.at = on_day(day),
          .condition = condition,
          .host_emptied = host_emptied,
          .measures = {{core::metric::kPowerOnHours, 24.0 * day},
                       {core::metric::kSmart5, 0},
                       {core::metric::kSmart197, pending}}};
}

// Its host is read until day 400.
Drive generated_drive(const std::vector<DriveReading>& readings) {
  return {.serial = "GENERATED",
          .last_seen = readings.back().at,
          .source_last_read = on_day(400),
          .host_emptied = readings.back().host_emptied,
          .readings = readings};
}

// What a drive teaches, in days.
struct Lesson {
  double days{0};
  double doomed{0};
  double spared{0};
  int failures{0};
  friend bool operator==(const Lesson&, const Lesson&) = default;
};

Lesson lesson_of(std::vector<Drive> drives) {
  for (auto& drive : drives) thin_readings(drive);
  Lesson lesson;
  for (const auto& history : site_histories(drives))
    for_each_period(history, [&](const Period& period) {
      lesson.days += period.hours / 24;
      lesson.doomed += period.doomed_hours / 24;
      lesson.spared += period.spared_hours / 24;
      lesson.failures += period.fatal ? 1 : 0;
    });
  return lesson;
}

Lesson lesson_of_one(const std::vector<DriveReading>& readings) {
  return lesson_of({generated_drive(readings)});
}

TEST_CASE("a_drive_that_still_runs_is_not_known_to_survive_its_last_month") {
  CHECK(lesson_of_one({read_on(0, 0), read_on(9, 0), read_on(390, 8), read_on(400, 8)}) ==
        Lesson{400, 0, 370, 0});
}

TEST_CASE("a_drive_fails_when_it_first_says_so") {
  const auto said = GENERATE(Condition::failed, Condition::predicts_failure);
  CHECK(lesson_of_one({read_on(0, 0), read_on(100, 0, said), read_on(200, 0, Condition::unknown),
                       read_on(400, 0, said)}) == Lesson{100, 30, 70, 1});
  CHECK(lesson_of_one({read_on(0, 0), read_on(100, 0, said), read_on(400, 0)}).failures == 0);
  CHECK(lesson_of_one({read_on(0, 0, said), read_on(400, 0, said)}) == Lesson{});
}

TEST_CASE("a_drive_that_vanishes_after_new_damage_has_failed") {
  CHECK(lesson_of_one({read_on(0, 0), read_on(90, 8), read_on(100, 8)}) == Lesson{100, 30, 70, 1});
}

TEST_CASE("a_drive_that_was_replaced_is_no_negative") {
  CHECK(lesson_of_one({read_on(0, 0), read_on(50, 8), read_on(100, 8)}) == Lesson{70, 0, 70, 0});
}

TEST_CASE("a_drive_in_an_emptied_host_is_no_negative") {
  CHECK(lesson_of_one({read_on(0, 0), read_on(100, 8, Condition::ok, true), read_on(150, 8),
                       read_on(400, 8)}) == Lesson{320, 0, 290, 0});
  // Its failure there counts.
  CHECK(lesson_of_one({read_on(0, 0), read_on(100, 8, Condition::ok, true),
                       read_on(150, 8, Condition::failed, true)}) == Lesson{100, 30, 70, 1});
}

TEST_CASE("a_drive_that_went_to_another_host_has_not_vanished") {
  const Drive there = generated_drive({read_on(110, 8), read_on(400, 8)});
  const Drive here = generated_drive({read_on(0, 0), read_on(90, 8), read_on(100, 8)});
  CHECK(lesson_of({there, here, there}) == Lesson{400, 0, 370, 0});
}

TEST_CASE("wrapped_hours_lose_no_time") {
  std::vector readings{read_on(0, 0), read_on(100, 8), read_on(400, 8)};
  readings[0].measures[0].value = 65'000;
  CHECK(lesson_of_one(readings).days == 400);
}

TEST_CASE("an_ssd_teaches_nothing") {
  std::vector readings{read_on(0, 0), read_on(100, 8, Condition::failed)};
  for (auto& reading : readings) reading.measures.push_back({core::metric::kLifeUsed, 1});
  CHECK(lesson_of_one(readings) == Lesson{});
}

TEST_CASE("equal_risks_are_flagged_in_proportion") {
  // 2 % of the time has reallocated sectors, and one of the two failures.
  std::vector<DriveHistory> drives{{"a", {{{0, {0}}, 98}, {{98, {1}}, 102}}, true},
                                   {"b", {{{0, {0}}, 98}}, true}};
  const core::DiskModel model{{{1, 1, 0}, {-5}, {0}}, {0}};
  const Evaluation evaluation = evaluate_model(model, split_drives(drives, 0).fit);
  const std::vector<double> caught(evaluation.model.begin(), evaluation.model.end());
  CHECK_THAT(caught, Catch::Matchers::Approx(std::vector{0.125, 0.25, 0.5, 0.5 + 0.5 * 4 / 196}));
  CHECK(evaluation.plain_rule == evaluation.model);
}

TEST_CASE("a_model_is_better_only_by_a_margin_and_beyond_chance") {
  const Evaluation present{.model = {0.5, 0.5, 0.5, 0.5}, .losses = std::vector(20, 9.0)};
  Evaluation candidate{.model = {0.5, 0.5, 0.55, 0.6}, .losses = std::vector(20, 8.0)};
  CHECK(compare_models(candidate, present).better);
  SECTION("a small gain") { candidate.model = {0.51, 0.51, 0.51, 0.51}; }
  SECTION("worse risks") { candidate.losses = std::vector(20, 10.0); }
  SECTION("one lucky drive") {
    candidate.losses = present.losses;
    candidate.losses[0] = 0;
  }
  CHECK_FALSE(compare_models(candidate, present).better);
}

}  // namespace
}  // namespace wardom::predict
