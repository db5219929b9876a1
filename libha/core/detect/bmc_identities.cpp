#include "libha/core/detect/bmc_identities.hpp"

#include "libha/core/base/machine_guid.hpp"

namespace wardom::core {

BmcIdentities::Guid::Guid(const Bits128& given)
    : bits(given), canonical(canonical_guid(given)), placeholder(is_placeholder_guid(given)) {}

void BmcIdentities::set_configured(HostId host, const Bits128& guid) {
  machines_[host].configured.emplace(guid);
  compare_all();
}

bool BmcIdentities::set_dmi(HostId host, const Bits128& uuid) {
  auto& dmi = machines_[host].dmi;
  if (dmi && dmi->bits == uuid) return false;
  dmi.emplace(uuid);
  compare_all();
  return true;
}

bool BmcIdentities::set_reported(HostId host, const Bits128& guid) {
  auto& machine = machines_[host];
  const bool changed = machine.reported && machine.reported->bits != guid;
  if (machine.reported && !changed && !machine.superseded) return false;
  const Guid now(guid);
  // An address that has moved to another BMC is no duplicate of that BMC's former address.
  if (changed)
    for (auto& [id, other] : machines_)
      if (other.reported && other.reported->canonical == now.canonical) other.superseded = true;
  machine.reported = now;
  machine.superseded = false;
  compare_all();
  return true;
}

BmcIdentity BmcIdentities::of(HostId host) const {
  const auto found = machines_.find(host);
  return found == machines_.end() ? BmcIdentity{} : found->second.identity;
}

Bits128 BmcIdentities::reported(HostId host) const {
  const auto found = machines_.find(host);
  if (found == machines_.end()) return {};
  const auto& guid = found->second.reported;
  return guid ? guid->bits : Bits128{};
}

void BmcIdentities::compare_all() {
  for (auto& [host, machine] : machines_) machine.identity = compare(host, machine);
}

// kNoHost: none has it, or several do.
HostId BmcIdentities::only_host_with(const Guid& uuid) const {
  if (uuid.placeholder) return kNoHost;
  HostId only = kNoHost;
  for (const auto& [host, machine] : machines_) {
    if (!machine.dmi || machine.dmi->canonical != uuid.canonical) continue;
    if (only != kNoHost) return kNoHost;
    only = host;
  }
  return only;
}

HostId BmcIdentities::other_bmc_with(const Guid& guid, HostId but) const {
  for (const auto& [host, machine] : machines_)
    if (host != but && machine.reported && !machine.superseded &&
        machine.reported->canonical == guid.canonical)
      return host;
  return kNoHost;
}

BmcIdentity BmcIdentities::compare(HostId host, const Machine& machine) const {
  using State = BmcIdentity::State;
  if (!machine.reported) return {};
  const auto& guid = *machine.reported;
  const HostId whose = only_host_with(guid);
  const HostId owner = whose == host ? kNoHost : whose;
  const bool duplicate = other_bmc_with(guid, host) != kNoHost;
  // No entry in wardom.toml makes another member's BMC this host's.
  if (owner != kNoHost && !duplicate) return {State::mismatch, owner};
  if (machine.configured)
    return machine.configured->canonical == guid.canonical ? BmcIdentity{State::verified, kNoHost}
                                                           : BmcIdentity{State::mismatch, owner};
  if (guid.placeholder || duplicate) return {State::unknown, owner};
  if (!machine.dmi) return {};
  if (whose == host) return {State::verified, kNoHost};
  return {only_host_with(*machine.dmi) == host ? State::mismatch : State::unknown, kNoHost};
}

std::string BmcIdentities::why_unknown(HostId host,
                                       const std::function<std::string(HostId)>& name) const {
  const auto& machine = machines_.at(host);
  const Guid guid(reported(host));
  if (guid.bits.is_zero()) return "it reports no system GUID";
  const auto text = to_uuid(smbios_order(guid.bits));
  if (guid.placeholder) return "its system GUID " + text + " is a placeholder";
  if (const auto other = other_bmc_with(guid, host); other != kNoHost)
    return "the BMC of " + name(other) + " reports the same system GUID, " + text;
  if (!machine.dmi || machine.dmi->bits.is_zero()) return "the host has no DMI UUID";
  return "the host's DMI UUID " + to_uuid(machine.dmi->bits) +
         (machine.dmi->placeholder ? " is a placeholder" : " is another host's too");
}

BmcIdentities::Finding BmcIdentities::describe(HostId host,
                                               const std::function<std::string(HostId)>& name,
                                               const std::string& device) const {
  const auto& machine = machines_.at(host);
  const std::string address = device.empty() ? "address" : "address (" + device + ")";
  const std::string reaches = " this very machine (turn on the identify LED through it)";
  const auto identity = machine.identity;
  const std::string restart = " in wardom.toml on all hosts and restart wardomd";
  auto guid = to_uuid(smbios_order(reported(host)));
  const auto vouch = "set guid = \"" + guid + "\" in its bmc table" + restart;
  if (!identity.disabled())
    return {"its BMC cannot be verified to be its own: " + why_unknown(host, name) +
                (identity.may_switch() ? "; a wrong address would power off another machine"
                                       : "; that is the DMI UUID of " + name(identity.owner) +
                                             ", so no power-off is sent to it"),
            "check that the BMC " + address + " reaches" + reaches + "; then " + vouch};
  if (identity.owner != kNoHost)
    if (const auto& theirs = machines_.at(identity.owner).dmi) guid = to_uuid(theirs->bits);
  std::string what = "its BMC is disabled: it reports system GUID " + guid;
  if (identity.owner != kNoHost) what += ", which belongs to " + name(identity.owner);
  if (machine.configured)
    what += "; wardom.toml expects " + to_uuid(machine.configured->bits);
  else if (machine.dmi && !machine.dmi->bits.is_zero())
    what += "; the host's DMI UUID is " + to_uuid(machine.dmi->bits);
  what += ". It is sent no power-off, and its readings prove nothing";
  const auto correct = "correct the host's BMC " + address + restart;
  return {what, identity.owner != kNoHost
                    ? correct
                    : correct + ". If the address does reach" + reaches + ", " + vouch};
}

}  // namespace wardom::core
