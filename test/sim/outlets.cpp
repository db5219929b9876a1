// port::Outlets: one set for each host, behind an agent that takes its time.
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

using core::OutletState;

OutletState outlets_read(const Host& fed, OutletFault fault) {
  if (fault == OutletFault::false_off) return fed.frozen ? OutletState::off : OutletState::unknown;
  if (fed.pdu.lies_off) return OutletState::off;
  // Whoever boots the host has switched them on.
  if (fed.pdu.off_in_life != fed.life) return OutletState::on;
  return fault == OutletFault::one_stays_on ? OutletState::partly_on : OutletState::off;
}

void switch_outlets_off(Domain& d, Host& fed) {
  ++d.marks["outlets switched off"];
  d.trace("the outlets of host " + std::to_string(fed.id.value) + " are switched off");
  if (d.options.outlet_fault == OutletFault::none) d.power_off(fed, false, kLateAfterOff);
  fed.pdu.off_in_life = fed.life;
}

void switch_outlets_on(Domain& d, Host& fed) {
  ++d.marks["outlets switched on"];
  fed.pdu.off_in_life.reset();
  d.power_on(fed, d.machine.between(ms(300), ms(8000)));
}

}  // namespace

void Hands::submit(const core::OutletOrder& order) {
  if (order.action == core::OutletAction::withdraw) return;  // the worst case: it comes too late
  auto& d = domain;
  auto& h = host;
  auto& fed = *d.hosts[order.host.value - 1u];
  ++d.marks["agents run by host " + std::to_string(h.id.value)];
  if (fed.pdu.hangs)
    return d.to_daemon(h, core::OutletSetSettings{}.timeout,
                       core::Input{core::OutletAnswer{order.ticket, {}, "no answer"}});
  const auto half = fed.pdu.latency / 2;
  d.on_host(h, half, [&d, &h, &fed, order, half, life = h.daemon_life] {
    if (h.daemon_life != life) return;
    auto state = OutletState::unknown;
    if (order.action == core::OutletAction::off)
      switch_outlets_off(d, fed);
    else if (order.action == core::OutletAction::on)
      switch_outlets_on(d, fed);
    else
      state = outlets_read(fed, d.options.outlet_fault);
    fed.bmc_lied = fed.bmc_lied || (fed.powered && state == OutletState::off);
    d.to_daemon(h, half, core::Input{core::OutletAnswer{order.ticket, state, {}}});
  });
}

}  // namespace wardom::sim
