// The disk model's features and trees, and what the shipped model makes of generated drives.
#include <catch2/catch.hpp>
#include <cmath>
#include <cstddef>
#include <string>
#include <vector>

#include "libha/core/health/disk_model.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::core {
namespace {

DiskReading with_pending(double hours, double pending) {
  return {hours, {0, 0, 7, 0, 0, 0, std::nullopt, pending, 0}};
}

float feature_of(const DiskTrack& track, const std::string& name) {
  for (std::size_t i = 0; i < kDiskFeatureCount; ++i)
    if (disk_feature_name(i) == name) return track.features()[i];
  FAIL("no feature " << name);
  return 0;
}

void check_alike(const DiskTrack& a, const DiskTrack& b) {
  for (std::size_t i = 0; i < kDiskFeatureCount; ++i) {
    INFO(disk_feature_name(i));
    const float x = a.features()[i];
    const float y = b.features()[i];
    CHECK(((std::isnan(x) && std::isnan(y)) || x == Approx(y)));
  }
}

TEST_CASE("features_do_not_depend_on_how_often_a_drive_is_read") {
  const auto pending_at = [](double hours) { return hours < 1100 ? 0 : hours < 1300 ? 8 : 24; };
  const int end = GENERATE(1100, 1150, 1290, 1300, 1500, 2100, 4200, 7100);
  DiskTrack often;
  for (int minutes = 1000 * 60; minutes <= end * 60; minutes += 10)
    often.add(with_pending(std::floor(minutes / 60.0), pending_at(minutes / 60.0)));
  DiskTrack seldom;
  for (const int hours : {1000, 1100, 1300, end})
    if (hours <= end) seldom.add(with_pending(hours, pending_at(hours)));
  check_alike(often, seldom);
}

TEST_CASE("changes_within_a_day_count_as_one") {
  DiskTrack often;
  DiskTrack daily;
  for (auto* track : {&often, &daily}) track->add(with_pending(100, 0));
  for (int step = 0; step < 8; ++step) often.add(with_pending(200 + step, step + 1));
  daily.add(with_pending(200, 8));
  check_alike(often, daily);
  CHECK(feature_of(often, "smart_197.rises_ever") == 1);
  CHECK(feature_of(often, "damage.growth_week") == 8);
}

TEST_CASE("what_is_no_rise") {
  DiskTrack track;
  track.add(with_pending(100, 16));  // it arrives with them
  track.add({200});                  // a reading without values
  track.add(with_pending(300, 16));
  track.add(with_pending(400, -1));
  track.add(with_pending(500, 8));
  CHECK(feature_of(track, "damage.rises_ever") == 0);
  CHECK(feature_of(track, "smart_197.level") == 8);
  CHECK(std::isnan(feature_of(track, "smart_196.level")));
}

TEST_CASE("power_on_hours_may_wrap") {
  DiskTrack track;
  track.add(with_pending(65000, 0));
  track.add(with_pending(65500, 8));
  track.add(with_pending(0, 8));
  track.add(with_pending(200, 8));
  CHECK(feature_of(track, "smart_197.hours_since_rise") == 168);
  CHECK(feature_of(track, "hours") >= 0);
}

TEST_CASE("packed_command_timeouts_count_by_their_low_bytes") {
  DiskTrack track;
  track.add({1, {0, 0, 0, 0, 0x0001'0002'0003}});
  CHECK(feature_of(track, "smart_188.level") == 3);
}

TEST_CASE("only_ata_hard_disks_are_of_the_models_kind") {
  Part disk{.component = Component::disk,
            .measures = {{metric::kPowerOnHours, 900},
                         {metric::kSmart5, 2},
                         {metric::kSmart10, 0},
                         {metric::kSmart197, 8}}};
  CHECK(disk_reading_of(disk) == DiskReading{900, {2, 0, {}, {}, {}, {}, {}, 8}});
  SECTION("an SSD") { disk.measures.push_back({metric::kLifeUsed, 3}); }
  SECTION("no hours") { disk.measures.erase(disk.measures.begin()); }
  SECTION("SCSI") { disk.measures = {{metric::kPowerOnHours, 900}, {metric::kGrownDefects, 9}}; }
  CHECK_FALSE(disk_reading_of(disk));
}

TEST_CASE("trees_send_values_below_the_threshold_and_missing_ones_as_told") {
  DiskModel model{{{5, 1, 0, true}, {-1}, {2}, {0.5}}, {0, 3}, -1, 2};
  DiskFeatures features{4.5};
  CHECK(disk_score(model, features) == -0.5);
  features[0] = 5;
  CHECK(disk_score(model, features) == 2.5);
  CHECK(disk_risk(model, features) == Approx(1 / (1 + std::exp(-4))));
  features[0] = std::nanf("");
  CHECK(disk_score(model, features) == -0.5);
  model.nodes[0].missing_is_below = false;
  CHECK(disk_score(model, features) == 2.5);
}

TEST_CASE("the_shipped_model_tells_a_growing_defect_from_a_sound_drive") {
  const DiskModel& model = health_model::shipped_model().model;
  DiskTrack track;
  track.add(with_pending(10'000, 0));
  const DiskRisk sound = assess_disk(model, track);
  CHECK(sound.risk < 0.005);
  CHECK(sound.reasons.empty());

  for (int day = 1; day <= 4; ++day) track.add(with_pending(11'000 + 24 * day, 16 * day));
  track.add(with_pending(11'000 + 24 * 7, 64));
  const DiskRisk ill = assess_disk(model, track);
  CHECK(ill.risk > 0.1);
  CHECK(ill.reasons ==
        std::vector<std::string>{"pending sectors (SMART 197) at 64, last risen 3 days ago"});

  track.add(with_pending(20'000, 64));
  CHECK(assess_disk(model, track).risk < ill.risk / 2);
}

}  // namespace
}  // namespace wardom::core
