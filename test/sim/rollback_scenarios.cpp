// The state volume goes back to a snapshot under a living domain.
#include "test/sim/site.hpp"

namespace wardom::sim::rollback_cases {
namespace {

Options with_rollbacks(std::uint64_t seed) {
  auto options = fast_options(seed, 3, 3);
  options.lease = options.rollbacks = true;
  return options;
}

void migrate_live(Site& site, GuestTruth& guest, Host& from, Host& to) {
  const auto arrived = [&] { return site.d.runner(guest.id) == &to; };
  for (int tries = 0; tries < 4 && !site.within(ms(3000), arrived); ++tries)
    site.d.order_move(from, guest, to);
  REQUIRE(arrived());
}

}  // namespace

TEST_CASE("a_rollback_harms_no_guest_and_the_next_death_is_recovered") {
  for_seeds(12, [](std::uint64_t seed) {
    Site site(with_rollbacks(seed));
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& guest = d.guests[0];
    auto& owner = *d.hosts[1];
    site.strike_now(FaultKind::volume_rollback, 0, ms(20000));
    migrate_live(site, guest, *d.hosts[0], owner);
    const auto qemu = owner.qemus.at(guest.id).number;
    REQUIRE(site.within(ms(20000), [&] { return d.marks.contains("volume rolled back"); }));
    site.strike_now(seed % 2 == 0 ? FaultKind::daemon_kill : FaultKind::keeper_kill, seed % 3,
                    ms(50));
    site.run_for(ms(30000));
    REQUIRE(d.runner(guest.id) == &owner);
    CHECK(owner.qemus.at(guest.id).number == qemu);
    CHECK(d.marks.contains("lost cell written again"));
    site.strike_now(FaultKind::power_cut, owner.index, ms(600000));
    CHECK(site.within(ms(5000), [&] {
      return d.runner(guest.id) != nullptr && d.runner(d.guests[1].id) != nullptr;
    }));
  });
}

TEST_CASE("a_guest_that_only_a_dead_hosts_lost_table_names_is_recovered_after_a_restore") {
  for_seeds(6, [](std::uint64_t seed) {
    Site site(with_rollbacks(seed));
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& guest = d.guests[0];
    site.strike_now(FaultKind::volume_rollback, 0, ms(20000));
    const auto rolls_back = d.clock.now() + ms(20000);
    migrate_live(site, guest, *d.hosts[0], *d.hosts[1]);
    site.run_for(rolls_back - d.clock.now() + ms(600));
    site.strike_now(FaultKind::power_cut, 1, ms(600000));
    CHECK(site.within(ms(40000), [&] { return d.runner(guest.id) != nullptr; }));
  });
}

}  // namespace wardom::sim::rollback_cases
