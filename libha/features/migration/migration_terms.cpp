#include "libha/features/migration/migration_terms.hpp"

#include <cstddef>
#include <utility>

#include "libha/adapters/libvirt/migration_overrides.hpp"
#include "libha/core/migration/budget.hpp"
#include "libha/core/migration/planner.hpp"
#include "libha/features/migration/tls_views.hpp"

namespace wardom::daemon {

void settle_terms(const Sight& sight, const GuestEntry& guest, const MigrationAsk& ask,
                  MigrationPlan& plan) {
  const auto& how = *sight.config.migration;
  const bool allowed = core::allows_post_copy(ask.overrides.post_copy, guest, how,
                                              ask.mode == core::MigrationMode::post_copy);
  const bool risen = sight.loop.member().level() > kFirstLevel;
  plan.encrypted = sight.tls != nullptr && sight.tls->required();
  plan.spec.cause = ask.cause;
  plan.spec.overrides = ask.overrides;
  if (plan.encrypted && libvirt::weakens_encryption({how.uri, "", ""}, ask.overrides)) {
    plan.spec.overrides.uri.clear();
    plan.findings.remarks.push_back(
        {"uri-ignored", "migrations are encrypted, so its resource's qemu+tcp is ignored",
         "remove its migration_transport or remoteuri"});
  }
  plan.spec.rate_mib = ask.rate_mib;
  plan.spec.max_pause = core::pause_budget(ask.max_pause, guest, how);
  plan.spec.allow_post_copy = allowed && risen && ask.mode != core::MigrationMode::pre_copy;
  if (ask.mode != core::MigrationMode::post_copy) return;
  if (!allowed)
    plan.refuse({"post-copy-not-allowed",
                 "post-copy is not allowed for " + guest.name +
                     ": the death of either host would end the guest",
                 "`wardomctl guest set " + guest.name + " --post-copy on` allows it"},
                kRefused);
  if (!risen)
    plan.refuse({"format-level", "post-copy needs format level 2, and the domain has not risen yet",
                 "upgrade every host of the domain, or use --mode pre-copy"});
}

core::TransportFacts transport_facts(const MigrationPlan& plan) {
  return {.encrypted = plan.encrypted, .memory_bytes = plan.size.memory_bytes};
}

void judge_post_copy(const core::MigrationPolicy& policy, const std::vector<std::string>& faults,
                     MigrationAsk& ask, MigrationPlan& plan) {
  if (plan.spec.allow_post_copy != true) return;
  const auto refusal = core::post_copy_refusal(faults, policy.accept_post_copy_risk);
  if (refusal.empty()) {
    for (const auto& fault : faults) plan.findings.remarks.push_back({"post-copy-risk", fault});
    return;
  }
  const preflight::Finding finding{"post-copy-risk", refusal, core::kPostCopyRiskRemedy};
  // Pacemaker would answer a refusal by restarting the guest.
  if (ask.mode == core::MigrationMode::post_copy && ask.cause != core::MigrationCause::pacemaker)
    return plan.refuse(finding, kRefused);
  ask.mode = core::MigrationMode::pre_copy;
  plan.spec.allow_post_copy = false;
  plan.findings.remarks.push_back(finding);
}

void remark_on_versions(const core::MigrationPolicy& policy, const core::HypervisorVersions& source,
                        const core::HypervisorVersions& target, MigrationPlan& plan) {
  const auto common = core::older_of(source, target);
  for (const auto& unmet :
       core::choose_transport(plan.spec, policy, transport_facts(plan), common).unmet)
    plan.findings.remarks.push_back({"transport", unmet.message});
  for (const auto& [host, versions] :
       {std::pair(plan.from, source), std::pair(plan.targets.front().name, target)})
    if (auto untested = core::untested_versions(versions); !untested.empty())
      plan.findings.remarks.push_back({"untested-version",
                                       untested.append(", which ").append(host).append(" has"),
                                       "try the migration with a guest that does not matter"});
}

void remark_on_tls_rekey(const core::MigrationPolicy& policy,
                         const core::HypervisorVersions& versions, MigrationPlan& plan) {
  if (core::risks_tls_rekey(plan.spec, policy, transport_facts(plan), versions))
    plan.findings.remarks.push_back(
        {"tls-rekey", std::string(core::kTlsRekeyFault) + ", and a busy guest may send that much",
         "set `streams` and `compression` of [migration] to \"auto\", or upgrade QEMU"});
}

std::uint64_t rate_limit_mib(const Sight& sight, Link link) {
  const auto& how = *sight.config.migration;
  const auto told = sight.loop.member().own_table().link_mib.at(static_cast<std::size_t>(link));
  const auto link_mib = how.link_rate_mib > 0 ? how.link_rate_mib : told;
  return core::lower_rate(how.bandwidth_mib,
                          core::MigrationLoad().share({}, sight.self.id, link_mib, how));
}

}  // namespace wardom::daemon
