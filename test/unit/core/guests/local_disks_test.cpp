#include "libha/core/model/local_disks.hpp"

#include <vector>

#include "core/guests/guests_rig.hpp"
#include "libha/core/base/second_level.hpp"

namespace wardom::core::sample {

namespace {

std::vector<DiskImage> data_disk() { return {{.target = "vdb", .path = "/srv/data"}}; }

// Held by generation 3, with its disk on that host.
GuestEntry with_disk_on(HostId host) {
  auto entry = held_entry();
  entry.xml = "<domain><source file='/srv/data'/></domain>";
  entry.local_disks = {host, Generation{1}, Generation{2}, data_disk()};
  return entry;
}

// As host 2 has it once it offers the guest to host 1, by generation 4.
GuestEntry offered_with_disk() {
  auto entry = with_disk_on(kNoHost);
  entry.hand_over = HandOver{kSelf, Generation{4}};
  offer_disks(entry, data_disk(), kPeer);
  return entry;
}

struct ArrivalRig : GuestsRig {
  ArrivalRig() {
    stored[kPeer].guests = {offered_with_disk()};
    decision.assignments = {assigned(Cause::migrate)};
    load();
    starter.tick(turn);
    starter.on_start_listed(grant_listing(), turn);
    check_claims();
  }
};

}  // namespace

TEST_CASE("guest_is_bound_to_its_disks_while_it_uses_them", "[local_disks]") {
  auto entry = with_disk_on(kPeer);
  CHECK(disks_elsewhere(entry, kPeer).empty());
  CHECK(mentions(disks_elsewhere(entry, kSelf), "its disks are on host 2"));
  entry.xml = "<domain><source file='/srv/data.overlay'/></domain>";
  entry.waived = {"file:/srv/data"};
  CHECK(disk_host(entry) == kPeer);
  entry.waived.clear();
  CHECK(disk_host(entry) == kNoHost);
}

TEST_CASE("migration_that_would_lose_a_disk_is_forbidden", "[local_disks]") {
  const auto entry = with_disk_on(kSelf);
  MigrationSpec spec;
  CHECK(mentions(disks_forbid(entry, spec, kSecondLevel), "--copy-storage"));
  CHECK(disks_forbid(held_entry(), spec, kFirstLevel).empty());
  spec.copy_images = {{.target = "vdc", .path = "/srv/other"}};
  CHECK(mentions(disks_forbid(entry, spec, kSecondLevel), "/srv/data would stay behind"));
  spec.copy_images = data_disk();
  CHECK(disks_forbid(entry, spec, kSecondLevel).empty());
  CHECK(mentions(disks_forbid(entry, spec, kFirstLevel), "format level 2"));
  spec.method = MigrationMethod::post_copy;
  CHECK(mentions(disks_forbid(entry, spec, kSecondLevel), "post-copy"));
}

TEST_CASE("copy_is_abandoned_only_once_the_source_has_withdrawn", "[local_disks]") {
  auto record = offered_with_disk();
  auto own = held_entry(1, 4);
  own.phase = GuestPhase::refused;
  const auto fate = [&] { return copy_fate(&record, &own, kSelf, Generation{4}); };
  CHECK(fate() == CopyFate::open);
  SECTION("the source withdraws") {
    record.hand_over.reset();
    CHECK(fate() == CopyFate::abandoned);
    own.phase = GuestPhase::claimed_incoming;
    CHECK(fate() == CopyFate::open);
  }
  SECTION("the source is lost, and the guest is stopped") {
    record.hand_over.reset();
    record.wanted = Wanted::stopped;
    CHECK(fate() == CopyFate::open);
  }
  SECTION("the source is back, and cannot start the guest") {
    record.hand_over.reset();
    record.phase = GuestPhase::refused;
    CHECK(fate() == CopyFate::open);
  }
  SECTION("the guest runs without that disk") {
    record.hand_over.reset();
    record.xml = "<domain/>";
    CHECK(fate() == CopyFate::kept);
  }
  SECTION("the source yields after the refusal") {
    hand_disks_over(record, kSelf);
    CHECK(fate() == CopyFate::kept);
    record.generation = Generation{5};
    record.hand_over = HandOver{kThird, Generation{6}};
    offer_disks(record, data_disk(), kSelf);
    hand_disks_over(record, kThird);
    CHECK(fate() == CopyFate::kept);
  }
  SECTION("the record is older than the offer") {
    record = with_disk_on(kPeer);
    CHECK(fate() == CopyFate::open);
  }
  SECTION("the guest was protected anew") {
    record = with_disk_on(kPeer);
    record.local_disks.since = Generation{7};
    record.local_disks.offered = Generation{8};
    CHECK(fate() == CopyFate::kept);
  }
}

TEST_CASE("only_the_host_with_the_disks_is_chosen", "[local_disks]") {
  auto entry = with_disk_on(kThird);
  const Load roomy{0, 8, 65536, 65536};
  const auto place_of = [](const GuestEntry& guest, const std::vector<Candidate>& hosts) {
    return place({seeker_of(guest, guest)}, hosts, {}).front();
  };
  CHECK(place_of(entry, {{kSelf, roomy}, {kThird, roomy}}).target == kThird);
  CHECK(mentions(place_of(entry, {{kSelf, roomy}}).why, "its disks are on host 3 alone"));
}

TEST_CASE_METHOD(GuestsRig, "stale_copy_is_not_started_by_an_assignment", "[local_disks]") {
  auto& record = stored[kPeer].guests.emplace_back(with_disk_on(kPeer));
  record.phase = GuestPhase::yielded;
  const bool known_at_claim = GENERATE(true, false);
  if (!known_at_claim) record.local_disks.host = kSelf;
  decision.assignments = {assigned(Cause::yielded)};
  load();
  starter.tick(turn);
  record.local_disks.host = kPeer;
  check_claims();
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(mentions(entry().reason, "its disks are on host 2"));
  CHECK(orders.list_starts.empty());
}

TEST_CASE_METHOD(GuestsRig, "stale_copy_is_not_started_by_pacemaker", "[local_disks]") {
  stored[kPeer].guests.emplace_back(with_disk_on(kPeer)).phase = GuestPhase::yielded;
  load();
  StartGuest start{kRequest, with_disk_on(kNoHost), seconds{60}};
  start.entry.local_disks = {};
  start.entry.manager = Manager::pacemaker;
  pacemaker.on_start(start, turn);
  decision.assignments = {assigned(Cause::start)};
  read();
  starter.tick(turn);
  starter.on_start_listed(grant_listing(), turn);
  check_claims();
  CHECK(mentions(take_reply().text, "its disks are on host 2"));
  CHECK(std::ranges::count(orders.acts, Act::start, &decltype(orders.acts)::value_type::act) == 0);
}

TEST_CASE_METHOD(GuestsRig, "stale_copy_is_not_started_by_virsh", "[local_disks]") {
  const HostId host = GENERATE(kSelf, kPeer);
  load({with_disk_on(host)});
  const HookGate gate{board, table, kill_list, requests, starter, copies};
  CHECK(gate.may_start(kWeb, "g1", HookOp::start, now()).allowed == (host == kSelf));
}

TEST_CASE_METHOD(ArrivalRig, "source_may_send_only_once_the_images_exist", "[local_disks]") {
  starter.on_images({kWeb, Generation{2}, ""}, turn);
  starter.tick(turn);
  CHECK_FALSE(entry().hand_over->done);
  CHECK_FALSE(starter.may_arrive(kWeb, "g1").allowed);
  starter.on_images({kWeb, Generation{4}, ""}, turn);
  starter.tick(turn);
  write();
  CHECK(starter.may_arrive(kWeb, "g1").allowed);
  CHECK(entry().local_disks.host == kPeer);
  auto& source = stored[kPeer].guests.front();
  source.phase = GuestPhase::yielded;
  source.hand_over->done = true;
  hand_disks_over(source, kSelf);
  read();
  starter.tick(turn);
  CHECK(entry().local_disks.host == kSelf);
  CHECK(entry().local_disks.stale == std::vector<StaleCopy>{{kPeer, Generation{3}}});
}

TEST_CASE_METHOD(ArrivalRig, "guest_is_refused_if_its_images_cannot_be_created", "[local_disks]") {
  starter.on_images({kWeb, Generation{4}, "/srv/data exists there"}, turn);
  starter.on_cancel_done(finish(Act::kill, Running::no), turn);
  pass(seconds{30});
  starter.tick(turn);
  CHECK(entry().phase == GuestPhase::refused);
  CHECK(entry().reason == "/srv/data exists there");
}

TEST_CASE_METHOD(GuestsRig, "yield_moves_the_disks_and_a_failure_does_not", "[local_disks]") {
  load_running();
  decision.assignments = {assigned(Cause::migrate, kSelf, kPeer)};
  read();
  MigrationSpec spec;
  spec.copy_images = data_disk();
  migrator.begin(board.leading_decision()->assignments.front(), spec, now() + seconds{60});
  write();
  CHECK(stored[kSelf].guests.front().local_disks.host == kSelf);
  auto& incoming = stored[kPeer].guests.emplace_back(held_entry(1, 4));
  incoming.phase = GuestPhase::claimed_incoming;
  incoming.hand_over = HandOver{kSelf, Generation{3}, true};
  read();
  REQUIRE_FALSE(migrator.advance(kWeb, turn));
  CHECK(orders.acts.empty());  // it is ready for other images
  incoming.local_disks = entry().local_disks;
  read();
  REQUIRE_FALSE(migrator.advance(kWeb, turn));
  const bool sent = GENERATE(true, false);
  auto done = finish(Act::migrate, sent ? Running::no : Running::yes);
  done.ok = sent;
  CHECK(migrator.on_done(done, turn).has_value() != sent);
  CHECK(entry().local_disks.host == (sent ? kPeer : kSelf));
}

}  // namespace wardom::core::sample
