// Hosts that are rebooted in good order.
#include "test/sim/world.hpp"

namespace wardom::sim {

// As systemd does it. libvirt-guests.service shuts guests down one after the other, if it is
// enabled; then wardomd is stopped, then what is left of them, and the keeper last.
void Domain::shut_down(Host& host, Duration off) {
  if (!host.powered || host.frozen || !host.loop || host.shuts_down) return;
  trace("host " + std::to_string(host.id.value) + " shuts down");
  host.shuts_down = true;
  ++marks["host shut down"];
  Stream draw(options.seed, 2000 + static_cast<std::uint64_t>(clock.now().count()));
  Duration at = ms(300);
  if (draw.chance(600)) {
    for (const auto& [guest, qemu] : host.qemus) {
      at += draw.between(ms(0), ms(2500));
      on_host(host, at, [this, &host, id = guest] {
        if (host.libvirt_up) to_daemon(host, us(150), core::Input{core::MachineStops{}});
        stop_qemu(host, id, port::StopCause::host_signal);
      });
    }
  }
  on_host(host, at + draw.between(ms(5), ms(500)), [this, &host, off] {
    to_daemon(host, us(10), core::Input{core::Leaving{true}});
    go_down(host, off, clock.now() + ms(1300));
  });
}

void Domain::go_down(Host& host, Duration off, Time until) {
  on_host(host, ms(2), [this, &host, off, until] {
    const bool waits = host.loop && !host.loop->member().left() &&
                       (clock.now() < until || host.loop->member().hands_over());
    if (waits) return go_down(host, off, until);
    kill_daemon(host);
    if (!host.qemus.empty()) ++marks["shutdown ended guests that were not given up"];
    for (const auto& guest : std::map(host.qemus))
      stop_qemu(host, guest.first, port::StopCause::host_signal);
    leave(host);
    on_host(host, ms(1500), [this, &host, off] {
      power_off(host, false, kLateAfterOff);
      power_on(host, off);
    });
  });
}

}  // namespace wardom::sim
