#include "libha/core/guests/migration_routes.hpp"

#include <cstdint>
#include <optional>

#include "core/guests/guests_rig.hpp"

namespace wardom::core::sample {
namespace {

struct RoutesRig : GuestsRig {
  MigrationPolicy migration;
  MigrationRoutes routes() const { return {evidence, board, capacity, table, migration}; }

  // The host has room for one guest of 3 GiB, and hears this host on both links.
  void hear(HostId host, Link link) {
    sequence = sequence.next();
    auto heard = beat(host, link, sequence.value);
    heard.volume_ok = heard.hypervisor_ok = true;
    heard.load = {0, 8, 5000, 5000};
    heard.sees_mgmt.set();
    heard.sees_storage.set();
    evidence.on_beat(heard, now());
  }
  void load_large_guests() {
    load({held_entry(1), held_entry(2)});
    for (auto& own : table.change().guests) own.memory_kib = std::uint64_t{3} << 20;
    write();
    for (const HostId host : {kPeer, kThird})
      for (const Link link : {Link::mgmt, Link::storage}) hear(host, link);
  }
};

}  // namespace

TEST_CASE_METHOD(RoutesRig, "the_other_link_is_taken_only_if_allowed_and_working",
                 "[migration_routes]") {
  hear(kPeer, Link::mgmt);
  CHECK(routes().choose_link(kPeer, std::nullopt, now()) == Link::storage);
  migration.link_fallback = true;
  CHECK(routes().choose_link(kPeer, std::nullopt, now()) == Link::mgmt);
  hear(kPeer, Link::storage);
  CHECK(routes().choose_link(kPeer, std::nullopt, now()) == Link::storage);
  CHECK(routes().choose_link(kPeer, Link::storage, now()) == Link::mgmt);
  CHECK(routes().choose_link(kPeer, Link::mgmt, now()) == Link::storage);
  hear(kThird, Link::storage);
  CHECK(routes().choose_link(kThird, Link::storage, now()) == Link::storage);
}

TEST_CASE_METHOD(RoutesRig, "the_slowest_of_job_source_and_target_sets_the_rate",
                 "[migration_routes]") {
  load_running();
  const MigrationJob job{kWeb, kSelf, kPeer, Link::storage};
  CHECK(routes().rate(job, 0, {}) == 0);
  table.change().link_mib = {10, 1000};
  CHECK(routes().rate(job, 0, {}) == 800);
  stored[kPeer].link_mib = {10, 100};
  read();
  CHECK(routes().rate(job, 0, {}) == 80);
  migration.link_rate_mib = 500;
  CHECK(routes().rate(job, 0, {}) == 400);
  migration.bandwidth_mib = 50;
  CHECK(routes().rate(job, 0, {}) == 50);
  CHECK(routes().rate(job, 9000, {}) == 400);
}

TEST_CASE_METHOD(RoutesRig, "a_failed_or_busy_host_is_chosen_only_for_want_of_others",
                 "[migration_routes]") {
  load_large_guests();
  migration.max_incoming = 1;
  MigrationLoad busy;
  busy.add({guest_id(9), kThird, kPeer});
  CHECK(routes().plan_evacuation(entry(), {}, {}, {}, now()).best() == kPeer);
  CHECK(routes().plan_evacuation(entry(), {kPeer}, {}, {}, now()).best() == kThird);
  CHECK(routes().plan_evacuation(entry(), {}, busy, {}, now()).best() == kThird);
  CHECK(routes().plan_evacuation(entry(), {kThird}, busy, {}, now()).best() == kPeer);
  CHECK(routes().plan_evacuation(entry(), {kPeer, kThird}, {}, {}, now()).best() == kPeer);
}

TEST_CASE_METHOD(RoutesRig, "the_same_room_is_not_given_to_two_guests", "[migration_routes]") {
  load_large_guests();
  CHECK(routes().plan_evacuation(entry(), {}, {}, {{guest_id(2), kSelf, kPeer}}, now()).best() ==
        kThird);
  table.change(guest_id(2))->rules.avoid = {kThird};
  stopper.begin(guest_id(2), {"leaves for maintenance"});
  CHECK(routes().plan_evacuation(entry(), {}, {}, {}, now()).best() == kThird);
}

}  // namespace wardom::core::sample
