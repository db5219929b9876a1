#include <catch2/catch.hpp>
#include <cmath>
#include <memory>
#include <string>
#include <tuple>

#include "core/health/judged_host.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::core::judged {
namespace {

// One tree: this risk where the feature has reached 0.5, and next to none elsewhere.
std::shared_ptr<const DiskModel> stump_model(std::size_t feature, double risk) {
  const auto odds = static_cast<float>(std::log(risk / (1 - risk)));
  return std::make_shared<const DiskModel>(
      DiskModel{{{0.5F, 1, static_cast<std::uint16_t>(feature), true}, {-7}, {odds}}, {0}});
}

Part hard_disk(double hours, double pending, Need need = Need::essential) {
  Part part = working(Component::disk, "sdb", need,
                      {{metric::kPowerOnHours, hours},
                       {metric::kSmart5},
                       {metric::kSmart10},
                       {metric::kSmart197, pending}});
  part.serial = "Z1";
  return part;
}

// The first that tells a drive whose pending sectors have risen from one with `before` all along.
std::size_t telling_feature(double before) {
  DiskTrack risen;
  DiskTrack steady;
  risen.add(*disk_reading_of(hard_disk(900, 0)));
  risen.add(*disk_reading_of(hard_disk(1000, 8)));
  steady.add(*disk_reading_of(hard_disk(1000, before)));
  std::size_t feature = 0;
  while (!(risen.features().at(feature) > 0.5F) || steady.features().at(feature) >= 0.5F) ++feature;
  return feature;
}

}  // namespace

TEST_CASE("the_risk_of_a_hard_disk_is_weighed_by_its_consequence", "[drive]") {
  const auto [need, risk, state] = GENERATE(table<Need, double, HealthState>({
      {Need::essential, 0.01, watch},
      {Need::essential, 0.05, watch},
      {Need::essential, 0.3, quarantined},
      {Need::essential, 0.6, evacuating},
      {Need::unknown, 0.6, quarantined},
      {Need::redundant, 0.6, watch},
      {Need::none, 0.6, watch},
  }));
  JudgedHost host;
  host.judge.set_disk_model(stump_model(telling_feature(0), risk));
  host.kernel.parts.push_back(hard_disk(900, 0, need));
  CHECK(host.run(3) == healthy);
  host.kernel.parts.back() = hard_disk(1000, 8, need);
  CHECK(host.run(3) == state);
  REQUIRE(host.gravest().risk.has_value() == (risk > 0.02));
  if (!host.gravest().risk) return;  // its pending sectors are watched
  CHECK(host.gravest().risk == Approx(risk));
  CHECK(host.gravest().within == kDiskHorizon);
  CHECK_THAT(host.gravest().what,
             Catch::Contains("% to fail within 30 days") && Catch::Contains("pending sectors"));
}

TEST_CASE("readings_from_history_count_for_the_drive_of_that_serial_number", "[drive]") {
  const bool same = GENERATE(true, false);
  JudgedHost host;
  host.judge.set_disk_model(stump_model(telling_feature(8), 0.3));
  Part earlier = hard_disk(900, 0);
  earlier.name = "sdc";
  if (!same) earlier.serial = "Z2";
  host.judge.recall(earlier, {});
  host.kernel.parts.push_back(hard_disk(1000, 8));
  CHECK(host.run(3) == (same ? quarantined : watch));
}

TEST_CASE("new_damage_and_wear_of_other_drives_are_watched", "[drive]") {
  JudgedHost host;
  host.part("sda").measures = {{metric::kMediaErrors}, {metric::kLifeUsed, 40}};
  CHECK(host.run(3) == healthy);
  host.value("sda") = 2;
  CHECK(host.run(3) == watch);
  CHECK(host.gravest().what == "Drive sda has new damage, and now counts 2 media errors");
  CHECK(host.until(healthy) < 50);
  host.value("sda", 1) = 101;
  CHECK(host.run(3) == watch);
}

TEST_CASE("bad_sectors_are_watched_although_they_do_not_grow", "[drive]") {
  const auto [kind, count, state] = GENERATE(table<Metric, double, HealthState>({
      {metric::kSmart197, 1, watch},
      {metric::kSmart198, 1, watch},
      {metric::kSmart5, 100, healthy},
      {metric::kSmart5, 3000, watch},
      {metric::kGrownDefects, 100, healthy},
      {metric::kGrownDefects, 101, watch},
  }));
  JudgedHost host;
  if (GENERATE(true, false)) host.judge.set_disk_model(stump_model(0, 0.001));
  Part drive = hard_disk(1000, 0);
  std::erase_if(drive.measures, [of = kind](const Measure& each) { return each.metric == of; });
  drive.measures.push_back({kind, count});
  host.kernel.parts.push_back(drive);
  host.run(200);
  CHECK(host.health.state == state);
}

TEST_CASE("any_damage_of_a_drive_without_a_past_is_watched", "[drive]") {
  const Metric kind = GENERATE(metric::kSmart5, metric::kSmart187, metric::kGrownDefects);
  const bool has_past = GENERATE(false, true);
  const auto drive_at = [&](double hours) {
    Part drive = hard_disk(hours, 0);
    std::erase_if(drive.measures, [&](const Measure& each) { return each.metric == kind; });
    drive.measures.push_back({kind, 1});
    return drive;
  };
  JudgedHost host;
  host.judge.set_disk_model(stump_model(0, 0.001));
  if (has_past) host.judge.recall(drive_at(100), {});
  host.kernel.parts.push_back(drive_at(1000));
  CHECK(host.run(1) == (has_past ? healthy : watch));
}

TEST_CASE("lasting_io_errors_are_grave_on_an_essential_drive", "[drive]") {
  const Need need = GENERATE(Need::essential, Need::redundant, Need::unknown);
  JudgedHost host;
  host.part("sda").need = need;
  int entry = 0;
  const auto log = [&] {
    host.bmc.events = {{Component::disk, "sda", FaultKind::io_error, std::to_string(++entry)}};
  };
  CHECK(host.run(5, log) == watch);
  CHECK(host.run(20, log) == (need == Need::essential ? quarantined : watch));
  CHECK(host.run(20, log) == (need == Need::essential ? evacuating : watch));
}

}  // namespace wardom::core::judged
