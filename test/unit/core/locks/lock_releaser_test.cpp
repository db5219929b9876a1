#include "libha/core/guests/lock_releaser.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"
#include "libha/core/base/fourth_level.hpp"

namespace wardom::core::sample {
namespace {

NfsClient client_named(const std::string& name) {
  return {"192.0.2.200", 2049, 2, "Linux NFSv4.2 " + name, "192.0.2.2"};
}

// Host 1 decides, and has heard host 2 until 0 ms.
struct ReleaseRig : Cluster {
  OwnTable table{evidence, board};
  LockReleaser releaser{evidence, board, table};

  ReleaseRig() {
    cell.change().level = kFourthLevel;
    tables[kPeer].nfs_clients = {client_named("n2")};
    evidence.on_beat(beat(kPeer, Link::mgmt, 1), at(0));
    table.on_ready(own_volume(), at(0));
    store(0);
    REQUIRE(table.load(turn(0)));
  }
  void prove(Proof proof, std::int64_t ms) {
    cell.change().verdicts.push_back(verdict_on(kPeer, proof));
    cell.change().verdicts.back().version = lock.decided;
    store(ms);
    releaser.tick(turn(ms));
  }
  void acknowledge(std::int64_t ms) {
    table.flush(turn(ms));
    REQUIRE(orders.tables.size() == 1);
    tables[kSelf] = orders.tables[0].table;
    table.on_written({orders.tables[0].ticket, {Region::table, kSelf.value}, true, {}, ""},
                     current);
    releaser.tick(turn(ms));
  }
  void read_and_tick(std::int64_t ms) {
    read_all(ms);
    releaser.tick(turn(ms));
  }
  [[nodiscard]] bool is_open() const { return !table.content().lock_releases.empty(); }
};

}  // namespace

TEST_CASE_METHOD(ReleaseRig, "a_release_is_recorded_and_checked_before_it_is_sent",
                 "[lock_releaser]") {
  prove(Proof::power_off, 500);
  read_and_tick(510);
  CHECK(orders.lock_releases.empty());
  acknowledge(520);
  CHECK(orders.lock_releases.empty());
  read_and_tick(530);
  REQUIRE(orders.lock_releases.size() == 1);
  CHECK(orders.lock_releases[0].client == client_named("n2"));
  const auto ticket = orders.lock_releases[0].ticket;
  releaser.tick(turn(900'000));
  CHECK(is_open());
  SECTION("an answer ends it") {
    releaser.on_answer({ticket, ReleaseOutcome::released}, turn(900'000));
    CHECK(orders.notes.at(0).step == Step::locks_released);
  }
  SECTION("without one it lasts") {
    releaser.on_answer({ticket, ReleaseOutcome::unanswered}, turn(900'000));
    CHECK(orders.notes.at(0).step == Step::locks_kept);
    releaser.tick(turn(1'020'000));
    CHECK(is_open());
  }
  releaser.tick(turn(1'022'000));
  CHECK_FALSE(is_open());
}

TEST_CASE_METHOD(ReleaseRig, "only_a_fresh_proof_of_a_stopped_machine_releases",
                 "[lock_releaser]") {
  SECTION("other proofs") {
    prove(GENERATE(Proof::rebooted, Proof::released, Proof::operator_word), 500);
  }
  SECTION("silent for long") { prove(Proof::lease_expired, 121'000); }
  SECTION("another host decides") {
    lock.value.owner.host = kThird;
    prove(Proof::power_off, 500);
  }
  CHECK_FALSE(is_open());
}

TEST_CASE_METHOD(ReleaseRig, "nothing_is_sent_that_could_meet_a_live_client", "[lock_releaser]") {
  prove(Proof::lease_expired, 500);
  acknowledge(520);
  SECTION("a later boot has written its table") {
    read_all(525);
    CellSeen seen;
    seen.cell = {Region::table, kPeer.value};
    seen.health = CellHealth::valid;
    seen.incarnation = boot(6);
    seen.sequence = Sequence{++sequence};
    seen.content = tables[kPeer];
    board.on_read(seen, at(530));
    releaser.tick(turn(530));
  }
  SECTION("a later boot is heard") {
    evidence.on_beat(beat(kPeer, Link::mgmt, 1, 6, 10), at(525));
    read_and_tick(530);
  }
  SECTION("another host has its name") {
    tables[kThird].nfs_clients = tables[kPeer].nfs_clients;
    read_and_tick(530);
  }
  SECTION("the read comes late") { read_and_tick(11'000); }
  CHECK(orders.lock_releases.empty());
  CHECK(orders.notes.at(0).step == Step::locks_kept);
  CHECK_FALSE(is_open());
}

TEST_CASE_METHOD(ReleaseRig, "an_earlier_daemons_release_stays_for_its_life", "[lock_releaser]") {
  table.change().lock_releases = {{kPeer, boot(4), {}}};
  releaser.on_table_loaded(at(0));
  releaser.tick(turn(120'000));
  CHECK(is_open());
  releaser.tick(turn(122'000));
  CHECK_FALSE(is_open());
}

TEST_CASE_METHOD(ReleaseRig, "two_hosts_with_one_client_name_are_a_problem", "[lock_releaser]") {
  const auto problems_as = [&](const std::string& name) {
    releaser.on_clients({{client_named(name)}});
    releaser.tick(turn(0));
    std::vector<Problem> list;
    releaser.add_problems(list);
    return list.size();
  };
  CHECK(problems_as("n1") == 0);
  CHECK(problems_as("n2") == 1);
}

}  // namespace wardom::core::sample
