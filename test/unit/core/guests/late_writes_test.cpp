#include "libha/core/guests/late_writes.hpp"

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {

TEST_CASE_METHOD(GuestsRig, "drain_needs_a_heartbeat_after_the_guest_is_gone", "[late_writes]") {
  load();
  pass(seconds{1});
  WriteDrain drain{now()};
  CHECK_FALSE(late_writes.drained(drain, false, now()));
  pass(milliseconds{10});
  CHECK(late_writes.drained(drain, false, now()));
}

TEST_CASE_METHOD(GuestsRig, "drain_lasts_l_late_after_a_failed_disk_or_a_stall", "[late_writes]") {
  load();
  pass(seconds{1});
  bool writes_late = false;
  SECTION("failed disk") {
    see(Running::io_error);
    writes_late = late_writes.possible(kWeb, now());
  }
  SECTION("stall") { turn.now.at = now() + seconds{3}; }
  WriteDrain drain{now()};
  pass(ready.late_writes);
  CHECK_FALSE(late_writes.drained(drain, writes_late, now()));
  pass(seconds{1});
  CHECK(late_writes.drained(drain, writes_late, now()));
}

TEST_CASE_METHOD(GuestsRig, "offer_ends_the_wait_for_a_store_only_while_its_host_can_withdraw_it",
                 "[late_writes]") {
  stored[kPeer].offers = {"reaches:" + to_uuid(kWeb)};
  load();
  guests.on_disks({{{kWeb, DiskWait{"nbd://filer:10809"}}}});
  WriteDrain drain{now()};
  bool writes_late = false;
  hear_peer();
  CHECK_FALSE(late_writes.awaits_stores(kWeb, drain, writes_late, now()));
  pass(seconds{5});
  SECTION("silent") {}
  SECTION("without the volume") {
    auto heard = beat(kPeer, Link::mgmt, sequence.next().value);
    heard.volume_ok = false;
    evidence.on_beat(heard, now());
  }
  CHECK(late_writes.awaits_stores(kWeb, drain, writes_late, now()));
}

TEST_CASE_METHOD(GuestsRig, "offer_in_an_unreadable_table_is_stale", "[late_writes]") {
  stored[kPeer].offers = {"reaches:" + to_uuid(kWeb)};
  load();
  hear_peer();
  REQUIRE(late_writes.store_offer(kPeer, kWeb, now()) == StoreOffer::current);
  pass(milliseconds{1});
  damage_table(kPeer);
  CHECK(late_writes.store_offer(kPeer, kWeb, now()) == StoreOffer::stale);
}

TEST_CASE_METHOD(GuestsRig, "drain_restarts_after_any_lapse_of_the_offers", "[late_writes]") {
  stored[kPeer].offers = {"reaches:" + to_uuid(kWeb)};
  load();
  guests.on_disks({{{kWeb, DiskWait{"nbd://filer:10809"}}}});
  WriteDrain drain{now()};
  const auto waits = [&] {
    bool writes_late = false;
    return late_writes.awaits_stores(kWeb, drain, writes_late, now());
  };
  hear_peer();
  REQUIRE_FALSE(waits());
  pass(seconds{2});
  SECTION("their host is silent") { REQUIRE(waits()); }
  SECTION("this host lacks the volume") { late_writes.on_storage_failed(now()); }
  SECTION("this host has not observed them") { late_writes.on_unobserved(now()); }
  hear_peer();
  CHECK_FALSE(waits());
  CHECK(drain.gone >= now());
}

TEST_CASE_METHOD(GuestsRig, "drain_restarts_if_the_store_returns_while_this_host_lacks_the_volume",
                 "[late_writes]") {
  SECTION("another host reached it") { stored[kPeer].offers = {"reaches:" + to_uuid(kWeb)}; }
  SECTION("none did") {}
  load();
  guests.on_disks({{{kWeb, DiskWait{"nbd://filer:10809"}}}});
  WriteDrain drain{now()};
  bool writes_late = false;
  hear_peer();
  late_writes.awaits_stores(kWeb, drain, writes_late, now());
  pass(seconds{60});
  late_writes.on_storage_failed(now());
  guests.on_disks({});
  CHECK_FALSE(late_writes.awaits_stores(kWeb, drain, writes_late, now()));
  CHECK(drain.gone == now());

  // The store has answered since, so a later lapse hides nothing.
  pass(seconds{1});
  late_writes.on_storage_failed(now());
  CHECK_FALSE(late_writes.awaits_stores(kWeb, drain, writes_late, now()));
  CHECK(drain.gone == now() - seconds{1});
}

TEST_CASE_METHOD(GuestsRig, "unread_table_may_hold_the_withdrawal_of_an_offer", "[late_writes]") {
  stored[kPeer].offers = {"reaches:" + to_uuid(kWeb)};
  load();
  guests.on_disks({{{kWeb, DiskWait{"nbd://filer:10809"}}}});
  WriteDrain drain{now()};
  const auto waits = [&] {
    bool writes_late = false;
    hear_peer();
    return late_writes.awaits_stores(kWeb, drain, writes_late, now());
  };
  REQUIRE_FALSE(waits());
  const auto began = drain.gone;
  pass(seconds{5});
  board.promise(kPeer, {}, {}, sequence.next());
  CHECK(waits());
  bool restarts = true;
  SECTION("it is read soon, and the offer stands") {
    restarts = false;
    read();
  }
  SECTION("it is read late") {
    pass(seconds{5});
    read();
  }
  SECTION("the store answers this host first") { guests.on_disks({}); }
  CHECK_FALSE(waits());
  CHECK(drain.gone == (restarts ? now() : began));
}

TEST_CASE_METHOD(GuestsRig, "restart_waits_after_a_kill_by_the_keeper_or_a_storage_failure",
                 "[late_writes]") {
  load();
  late_writes.on_unobserved(now());
  CHECK(late_writes.restart_time(kWeb, now()) == now());
  SECTION("kill") { kill_list.on_killed(kWeb, now()); }
  SECTION("storage") { late_writes.on_storage_failed(now()); }
  CHECK(late_writes.restart_time(kWeb, now()) > now() + ready.late_writes);
}

}  // namespace wardom::core::sample
