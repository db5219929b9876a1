#include "libha/core/decider/decider.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Host 1 has just taken version 2 of the lock from host 2, which is dead and had guest 1.
struct NewDecider : Cluster {
  Decider decider{evidence, board, {}};
  LockView view;

  NewDecider() {
    lock.decided = view.version = LockVersion{2};
    view.mine = true;
    view.owner = kSelf;
    decisions[kPeer].version = LockVersion{1};
    decisions[kThird].verdicts.push_back(verdict_on(kPeer));
    give(kPeer, held_guest(1));
    decider.on_ready(own_volume(), {});
    tick(10);
  }
  void tick(std::int64_t ms) {
    hear(kThird, ms);
    decider.tick(view, true, true, turn(ms));
  }
  // Returns the first decision, which is not acknowledged yet.
  WriteDecision catch_up() {
    read_all(20);
    tick(20);
    return orders.decisions.at(0);
  }
};

}  // namespace

TEST_CASE("a_new_decider_reads_first_and_reissues_open_assignments", "[decider]") {
  NewDecider c;
  CHECK_FALSE(c.decider.deciding());
  Assignment open;
  open.guest = guest_id(1);
  open.target = kThird;
  open.version = LockVersion{1};
  c.decisions[kPeer].assignments.push_back(open);
  const auto first = c.catch_up().decision;
  open.version = LockVersion{2};
  CHECK(first.assignments == std::vector{open});
  CHECK(first.verdicts == std::vector{verdict_on(kPeer)});
}

TEST_CASE("a_new_decider_of_a_large_domain_rereads_its_last_ballot", "[decider]") {
  constexpr std::uint16_t kHosts = 40;
  NewDecider c;
  for (std::uint16_t id = 4; id <= kHosts; ++id) c.lock.value.directory.push_back({HostId{id}});
  c.read_all(20);
  while (c.board.wants()) c.board.take_wanted();
  CellSeen failed;
  failed.cell = c.board.ballot_cell(HostId{kHosts});
  c.board.on_read(failed, at(21));
  std::ptrdiff_t reads = 0;
  for (const int ms : {30, 40}) {
    c.tick(ms);
    reads += std::ranges::count(c.board.take_wanted(), failed.cell);
  }
  CHECK_FALSE(c.decider.deciding());
  CHECK(reads == 1);
}

TEST_CASE("guests_are_assigned_on_cells_read_after_the_decision_is_stored", "[decider]") {
  NewDecider c;
  const auto first = c.catch_up();
  c.read_all(30);
  c.decider.on_written({first.ticket, {}, true, Sequence{1}, ""}, c.turn(40));
  c.tick(40);
  CHECK_FALSE(c.decider.knows_all(c.view.version));
  CHECK_FALSE(c.decider.awaits_claims_of(kThird));
  c.read_all(50);
  c.tick(50);
  CHECK(c.orders.decisions.at(0).decision.assignments.at(0).target == kThird);
}

TEST_CASE("nothing_is_assigned_while_a_host_may_live_on_a_copy_of_the_volume", "[decider]") {
  const HostId host = GENERATE(kThird, kPeer);
  NewDecider c;
  c.board.set_on_other_copy({{host, boot(5)}});
  const auto first = c.catch_up();
  c.decider.on_written({first.ticket, {}, true, Sequence{1}, ""}, c.turn(40));
  c.tick(40);
  c.read_all(50);
  c.tick(50);
  CHECK(c.orders.decisions.empty() == (host == kThird));  // the other one is proved dead
}

TEST_CASE("a_former_decider_names_no_guest_that_it_could_not_place", "[decider]") {
  NewDecider c;
  const auto first = c.catch_up();
  c.decider.on_written({first.ticket, {}, true, Sequence{1}, ""}, c.turn(40));
  const auto unplaced = [&] {
    return std::ranges::count(c.decider.problems(at(5000)), about_guest("vm1"), &Problem::about);
  };
  for (const int ms : {5000, 5010, 5020}) {  // the third host is no longer heard
    c.read_all(ms);
    c.decider.tick(c.view, true, true, c.turn(ms));
  }
  CHECK(unplaced() == 1);
  c.view.mine = false;
  c.tick(5030);
  CHECK(unplaced() == 0);
}

TEST_CASE("nothing_is_decided_on_a_volume_with_newer_decisions", "[decider]") {
  NewDecider c;
  c.decisions[kPeer].version = LockVersion{3};
  c.read_all(20);
  c.tick(20);
  CHECK_FALSE(c.decider.deciding());
  CHECK(c.decider.problems(at(20)).at(0).id == "decisions-newer-than-lock"_problem);
}

TEST_CASE("a_decider_stops_without_the_lock_or_with_a_verdict_on_itself", "[decider]") {
  NewDecider c;
  c.catch_up();
  REQUIRE(c.decider.deciding());
  SECTION("lock lost") { c.view.mine = false; }
  SECTION("pronounced dead") { c.decisions[kThird].verdicts.push_back(verdict_on(kSelf)); }
  c.read_all(30);
  c.tick(30);
  CHECK_FALSE(c.decider.deciding());
  CHECK(c.decider.next_deadline() == Instant::never());
}
