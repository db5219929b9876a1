#include "libha/features/migration/preflight/tpm_look.hpp"

#include <libvirt/libvirt.h>

#include "libha/adapters/libvirt/xml_facts.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/core/migration/versions.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::preflight {

bool refuses_shared_tpm(std::uint64_t libvirt_version, const std::string& capabilities) {
  const auto has = [&](const char* text) { return capabilities.contains(text); };
  return core::has_capability({.libvirt = libvirt_version}, core::Capability::checks_shared_tpm) &&
         has(R"("features")") && !has(R"("cmdarg-migration")");
}

std::optional<Finding> TpmLook::refusal(const GuestFacts& guest) {
  const auto state = "/var/lib/libvirt/swtpm/" + to_uuid(guest.guest);
  if (!libvirt::has_emulated_tpm(guest.xml) ||
      !needs::PathProbe(site_).look(state).mount.is_shared())
    return std::nullopt;
  if (!refuses_shared_) {
    unsigned long version = 0;
    virGetVersion(&version, nullptr, nullptr);
    refuses_shared_ = refuses_shared_tpm(
        version, proc::run_child({"swtpm", "socket", "--print-capabilities"}, site_.timeout).said);
  }
  if (!*refuses_shared_) return std::nullopt;
  return Finding{
      "shared-tpm", "its TPM's state is on shared storage, which this swtpm cannot migrate",
      "install swtpm 0.8 or later on all hosts, which Debian 12 and 13 lack, and restart "
      "the guest; or stop it, and start it on the other host"};
}

}  // namespace wardom::preflight
