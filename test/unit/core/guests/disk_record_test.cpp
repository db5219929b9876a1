#include "libha/core/guests/disk_record.hpp"

#include <vector>

#include "core/guests/guests_rig.hpp"
#include "libha/core/model/local_disks.hpp"

namespace wardom::core::sample {

namespace {

struct ProtectAgainRig : GuestsRig {
  ProtectAgainRig() {
    request.xml = "<domain><source file='/srv/data'/></domain>";
    request.waived = {"file:/srv/data"};
  }
  GuestEntry copied_to(HostId host) const {
    auto entry = request;
    entry.local_disks = {
        host, Generation{1}, Generation{2}, {{"vdb", "/srv/data"}}, {{kThird, Generation{1}}}};
    return entry;
  }
  void load_unprotected_on_peer() {
    auto& tombstone = stored[kPeer].guests.emplace_back(copied_to(kPeer));
    tombstone.phase = GuestPhase::yielded;
    tombstone.xml.clear();
    load();
    see(Running::yes);
  }
  void protect() {
    handler.on_protect({kRequest, request}, kPeer, turn);
    REQUIRE(requests.contains(kWeb));
    decision.assignments = {assigned(Cause::protect, kSelf)};
    decision.assignments[0].generation = Generation{5};
    read();
    starter.tick(turn);
    starter.on_start_listed(grant_listing(), turn);
    check_claims();
    REQUIRE(entry().phase == GuestPhase::holding);
  }

  ProtectionHandler handler{board, table, guests, requests, starter};
  GuestEntry request = held_entry();
};

}  // namespace

TEST_CASE_METHOD(ProtectAgainRig, "disks_stay_recorded_across_unprotect", "[disk_record]") {
  const bool copied = GENERATE(true, false);
  const bool shared_now = GENERATE(true, false);
  load({copied ? copied_to(kSelf) : request});
  see(Running::yes);
  handler.on_unprotect({kRequest, kWeb}, true, turn);
  write();
  REQUIRE(is_tombstone(entry()));
  const auto recorded = copied_to(kSelf).local_disks;
  if (shared_now) request.waived.clear();
  protect();
  CHECK(entry().local_disks == (copied && !shared_now ? recorded : LocalDisks{}));
}

TEST_CASE_METHOD(ProtectAgainRig, "stale_copy_is_not_protected", "[disk_record]") {
  load_unprotected_on_peer();
  request.wanted = GENERATE(Wanted::running, Wanted::stopped);
  handler.on_protect({kRequest, request}, kPeer, turn);
  const auto reply = take_reply();
  CHECK(reply.exit_code == 3);
  CHECK(mentions(reply.text, "its disks are on host 2"));
  CHECK(mentions(reply.text, "--disks-on host 1"));
  CHECK_FALSE(requests.contains(kWeb));
}

TEST_CASE_METHOD(ProtectAgainRig, "declared_copy_counts_from_then_on", "[disk_record]") {
  load_unprotected_on_peer();
  request.local_disks = declared_on(kSelf);
  protect();
  CHECK(disk_host(entry()) == kSelf);
  CHECK(entry().local_disks.stale.back().host == kPeer);
  CHECK(copy_fate(&entry(), nullptr, kThird, Generation{2}) == CopyFate::kept);
}

TEST_CASE_METHOD(ProtectAgainRig, "declaration_pins_no_guest_that_was_never_copied",
                 "[disk_record]") {
  load();
  see(Running::yes);
  request.local_disks = declared_on(kSelf);
  protect();
  CHECK(entry().local_disks == LocalDisks{});
}

TEST_CASE_METHOD(ProtectAgainRig, "disks_of_a_protected_guest_are_not_declared", "[disk_record]") {
  load({copied_to(kPeer)});
  request.local_disks = declared_on(kSelf);
  handler.on_protect({kRequest, request}, kPeer, turn);
  CHECK(mentions(take_reply().text, "guest unprotect g1"));
  CHECK(disk_host(entry()) == kPeer);
}

}  // namespace wardom::core::sample
