// Which BMC the address of a host reaches, and what it says of itself.
#include "libha/core/base/machine_guid.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {

// The DMI UUID of Domain::slot_of(), in each of the byte orders that BMCs use.
Bits128 Domain::guid_of(const Host& host) const {
  Bits128 guid;
  if (options.anonymous_bmcs) return guid;
  guid.bytes[1] = static_cast<std::uint8_t>(host.id.value);
  if (host.index % 3 == 1) return core::smbios_order(guid);
  if (host.index % 3 == 2) std::ranges::reverse(guid.bytes);
  return guid;
}

Host& Domain::reached_by(HostId address) {
  const auto found = miswired.find(address);
  return *hosts[(found == miswired.end() ? address : found->second).value - 1U];
}

void Domain::swap_bmcs(const Host& one, const Host& other) {
  const HostId first = reached_by(one.id).id;
  miswired[one.id] = reached_by(other.id).id;
  miswired[other.id] = first;
}

// A new session, as the adapter opens one wherever an address reaches another BMC than before.
void Hands::identify(HostId address, const Host& machine, Duration delay) {
  const auto guid = domain.guid_of(machine);
  const auto [known, fresh] = guids.try_emplace(address, guid);
  if (!fresh && std::exchange(known->second, guid) == guid) return;
  if (!fresh && domain.options.planted == Planted::guid_read_once) return;
  domain.to_daemon(host, delay, core::Input{core::BmcIdentified{address, guid}});
}

// NoWrongHost: where BMCs have GUIDs, a power-off reaches only the machine that it names.
bool Hands::may_switch(HostId address, const Host& machine, const Bits128& guid) {
  const bool unchecked = domain.options.planted == Planted::guid_read_once;
  if (!unchecked && guid != domain.guid_of(machine)) return false;
  if (machine.id == address) return true;
  ++domain.marks["power-off sent to the wrong machine"];
  if (!domain.options.anonymous_bmcs)
    domain.fail(129, "NoWrongHost: host " + std::to_string(machine.id.value) +
                         " is powered off in place of host " + std::to_string(address.value));
  return true;
}

}  // namespace wardom::sim
