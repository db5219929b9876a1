// libvirt's lifecycle events, in the orders in which they can arrive.
#include <libvirt/libvirt.h>

#include <catch2/catch.hpp>

#include "libha/adapters/libvirt/states.hpp"

namespace wardom::libvirt {
namespace {

TEST_CASE("the_pause_of_a_panic_does_not_hide_it") {
  const GuestId guest{{{1}}};
  LifecycleTable table;
  const auto pause = [&](const GuestId& one) {
    return table.on_event(one, VIR_DOMAIN_EVENT_SUSPENDED, VIR_DOMAIN_EVENT_SUSPENDED_PAUSED);
  };
  const StateAndCause paused{.state = port::RunState::paused, .paused_by_user = true};
  table.on_event(guest, VIR_DOMAIN_EVENT_CRASHED, VIR_DOMAIN_EVENT_CRASHED_PANICKED);
  table.on_event(guest, VIR_DOMAIN_EVENT_DEFINED, VIR_DOMAIN_EVENT_DEFINED_UPDATED);
  CHECK_FALSE(pause(guest));
  CHECK(pause(GuestId{{{2}}}) == paused);

  SECTION("it runs again") {
    table.on_event(guest, GENERATE(VIR_DOMAIN_EVENT_RESUMED, VIR_DOMAIN_EVENT_STARTED), 0);
  }
  SECTION("its crash kernel runs") {
    table.on_event(guest, VIR_DOMAIN_EVENT_CRASHED, VIR_DOMAIN_EVENT_CRASHED_CRASHLOADED);
  }
  SECTION("it is reverted") {
    table.on_event(guest, VIR_DOMAIN_EVENT_SUSPENDED, VIR_DOMAIN_EVENT_SUSPENDED_FROM_SNAPSHOT);
  }
  SECTION("events were missed") { table.forget(); }
  CHECK(pause(guest) == paused);
}

}  // namespace
}  // namespace wardom::libvirt
