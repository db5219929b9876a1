// The pure parts of an idle host and of a planned hold.
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>

#include "agents/keeper/idle_check.hpp"
#include "agents/keeper/lease.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/core/lease/idle_gate.hpp"
#include "libha/wire/slot.hpp"

using namespace wardom;
using namespace wardom::keeper;
using namespace std::chrono_literals;

namespace {

Ladder idle_since_100_s() {
  Ladder ladder(20s);
  ladder.hold_lease();
  REQUIRE(ladder.extend(Instant{100s}, Instant{100s}));
  REQUIRE(ladder.set_idle(true, Instant{100s}));
  return ladder;
}

}  // namespace

TEST_CASE("idle_gate_counts_only_heartbeats_of_its_present_state") {
  IdleGate gate;
  const auto leased = gate.stamp();
  gate.drop();
  CHECK_FALSE(gate.acknowledged(leased));
  CHECK_FALSE(gate.open());
  const auto dropped = gate.stamp();
  CHECK(gate.acknowledged(dropped));
  gate.take();
  CHECK_FALSE(gate.acknowledged(dropped));
  CHECK_FALSE(gate.acknowledged(leased));
  CHECK_FALSE(gate.open());
  CHECK_FALSE(gate.acknowledged(gate.stamp()));
  CHECK(gate.open());
}

TEST_CASE("idle_ladder_is_fed_past_its_window_and_cannot_take_the_lease_again") {
  auto ladder = idle_since_100_s();
  for (Duration at = 101s; at < 200s; at += 1s) {
    ladder.stay_up(Instant{at});
    CHECK(ladder.feed_until() > Instant{at});
  }
  CHECK(ladder.rung(Instant{200s}) == Rung::killing);
  CHECK_FALSE(ladder.set_idle(false, Instant{200s}));
  CHECK_FALSE(ladder.extend(Instant{200s}, Instant{200s}));
}

TEST_CASE("stall_does_not_end_a_ladder_whose_watchdog_is_disarmed") {
  Ladder ladder(20s);
  ladder.resume(idle_since_100_s().kept(), Instant{200s});
  ladder.set_disarmed();
  CHECK(ladder.rung(Instant{300s}) == Rung::killing);
  CHECK_FALSE(ladder.extend(Instant{300s}, Instant{300s}));
  ladder.release(Instant{300s});
  ladder.renew();
  REQUIRE(ladder.extend(Instant{400s}, Instant{400s}));
  ladder.hold_lease();
  CHECK(ladder.rung(Instant{420s}) == Rung::ended);
}

TEST_CASE("ladder_that_is_idle_no_more_ends_with_its_window") {
  auto ladder = idle_since_100_s();
  ladder.stay_up(Instant{114s});
  REQUIRE(ladder.set_idle(false, Instant{114s}));
  ladder.stay_up(Instant{119s});
  CHECK(ladder.rung(Instant{120s}) == Rung::ended);
}

TEST_CASE("idle_window_is_kept_behind_what_the_first_release_reads") {
  const Bits128 boot{{7}};
  const auto text = encode_window({boot, 20s, idle_since_100_s().kept(), 10s, true});
  CHECK(text.ends_with(" end\nidle\n"));
  CHECK(decode_window(text, boot).value_or(KeptWindow{}).ladder.idle);
  const auto older = decode_window(text.substr(0, text.rfind("idle")), boot);
  CHECK(older.has_value());
  CHECK_FALSE(older.value_or(KeptWindow{}).ladder.idle);
}

TEST_CASE("pacemaker_is_found_by_any_of_its_daemons") {
  std::string proc = std::filesystem::temp_directory_path() / "wardom-idle-XXXXXX";
  REQUIRE(::mkdtemp(proc.data()) != nullptr);
  std::filesystem::create_directory(proc + "/12");
  for (const auto& [name, found] : {std::pair{"corosync", false}, std::pair{"pacemakerd", true},
                                    std::pair{"pacemaker-execd", true}}) {
    std::ofstream(proc + "/12/comm") << name << '\n';
    CHECK(pacemaker_runs(proc) == found);
  }
  std::filesystem::remove_all(proc);
  CHECK(pacemaker_runs(proc));
}

TEST_CASE("planned_hold_fits_a_superblock_and_is_told_from_other_holds") {
  const auto state =
      disk::to_state(disk::plan_hold("my host" + std::string(60, 'x'), 24h, WallTime{0}), 7, {});
  CHECK(state.by.size() <= wire::kMaxHostNameBytes);
  const auto hold = disk::planned_hold(state).value_or(disk::PlannedHold{});
  CHECK(hold.host.starts_with("my_host"));
  CHECK(hold.length == 24h);
  CHECK(hold.until == "1970-01-02T00:00:00Z");
  CHECK_FALSE(disk::planned_hold({VolumeUse::held, 7, "", "n1", {}}));
  CHECK_FALSE(disk::planned_hold({VolumeUse::held, 7, "/new", state.by, {}}));
}
