// libvirt's daemon, and Wardom's hook in it.
#include "libha/admin/doctor/checks.hpp"
#include "libha/core/migration/transport.hpp"

namespace wardom::doctor {
namespace {

// A fault of post-copy is a warning only where wardom.toml asks for post-copy or accepts its risk.
void judge_versions(const core::HypervisorVersions& versions,
                    const core::MigrationPolicy& migration, CheckResult& result) {
  const auto faults = core::post_copy_faults(versions, versions);
  const auto refusal = core::post_copy_refusal(faults, migration.accept_post_copy_risk);
  result.summary += ", with " + core::to_text(versions);
  if (!refusal.empty()) result.summary += ", on which post-copy is switched off";
  if (const auto untested = core::untested_versions(versions); !untested.empty())
    result.warn("", untested + "; " + (refusal.empty() ? "nothing is switched off" : refusal),
                "try a failover and a migration with a guest that does not matter");
  if (migration.post_copy && !refusal.empty()) result.warn("", refusal, core::kPostCopyRiskRemedy);
  if (!migration.accept_post_copy_risk) return;
  for (const auto& fault : faults)
    result.warn("", fault, "remove `accept_post_copy_risk` from [migration], unless you need it");
}

}  // namespace

CheckResult judge_libvirt(const needs::LibvirtState& state,
                          const core::MigrationPolicy& migration) {
  if (!state.answered)
    return failed("", "libvirt does not answer: its daemon hangs",
                  "look for hung storage, then restart libvirtd or virtqemud; guests run on",
                  "libvirt-silent"_problem);
  if (!state.error.empty())
    return failed("", "libvirt does not answer: " + state.error, "start libvirtd or virtqemud",
                  "libvirt-silent"_problem);
  CheckResult result{"libvirt answers; it runs " +
                     counted(static_cast<std::size_t>(state.running_guests), "guest") + " here"};
  const core::HypervisorVersions versions{state.libvirt_version, state.qemu_version};
  if (versions.known()) judge_versions(versions, migration, result);
  for (const auto& unmet : core::unmet_transport(migration, versions))
    result.warn("", unmet.cause(), unmet.remedy());
  return result;
}

CheckResult judge_hook(const HookFacts& facts) {
  if (facts.error.empty()) return {facts.file + " is installed"};
  return failed(
      "", facts.error + ", so libvirt would start a protected guest a second time",
      "install Wardom's package again, then restart libvirtd or virtqemud; guests run on");
}

}  // namespace wardom::doctor
