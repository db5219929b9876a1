// A host that boots with a snapshot in place of the state volume, and hears no other host. What it
// writes there is checked by nothing: only its guests are.
#include "test/sim/world.hpp"

namespace wardom::sim {

void Domain::boot_on_clone(Host& host, Duration lasts) {
  if (host.clone) return;
  power_off(host, false, kLateAfterOff);
  host.clone = std::make_shared<Store>(store.copy());
  ++marks["host on a clone of the volume"];
  power_on(host, ms(500));
  clock.in(lasts, [this, &host] {
    power_off(host, false, kLateAfterOff);
    host.clone.reset();
    power_on(host, ms(500));
  });
}

}  // namespace wardom::sim
