// libvirt's daemon, and Wardom's hook in it.
#include "agents/wardomctl/doctor/checks.hpp"
#include "libha/core/migration/transport.hpp"

namespace wardom::doctor {

CheckResult judge_libvirt(const needs::LibvirtState& state,
                          const core::MigrationPolicy& migration) {
  if (!state.answered)
    return failed("", "libvirt does not answer: its daemon hangs",
                  "look for hung storage, then restart libvirtd or virtqemud; guests run on");
  if (!state.error.empty())
    return failed("", "libvirt does not answer:  " + state.error, "start libvirtd or virtqemud");
  CheckResult result{"libvirt answers; it runs " +
                     counted(static_cast<std::size_t>(state.running_guests), "guest") + " here"};
  for (const auto& unmet :
       core::unmet_transport(migration, {state.libvirt_version, state.qemu_version})) {
    const auto finding = failure_from(unmet, "");
    result.warn("", finding.what, finding.remedy);
  }
  return result;
}

CheckResult judge_hook(const HookFacts& facts) {
  if (facts.error.empty()) return {facts.file + " is installed"};
  return failed(
      "", facts.error + ", so libvirt would start a protected guest a second time",
      "install Wardom's package again, then restart libvirtd or virtqemud; guests run on");
}

}  // namespace wardom::doctor
