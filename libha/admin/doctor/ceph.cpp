// The state volume on RBD, and storage fencing.
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {

CheckResult judge_ceph(const Setup& setup, const CephFacts& facts) {
  const auto& ceph = setup.config.ceph;
  if (!ceph && !facts.mapped) return {"the state volume is not on RBD"};
  CheckResult result{"the state volume is " + (facts.mapped ? facts.mapped->name : ceph->volume) +
                     (ceph && ceph->fence ? "; Ceph may fence hosts" : "; Ceph fences no host")};
  const auto unsafe = facts.mapped ? ceph::why_unsafe(*facts.mapped) : Error{};
  if (!unsafe.message.empty()) result.findings.push_back(failure_from(unsafe, ""));
  if (!facts.obstacle.empty() && facts.obstacle != unsafe.message)
    result.fail("", facts.obstacle, "check [ceph] in wardom.toml, and `ceph status`",
                "storage-fence-unusable"_problem);
  return result;
}

}  // namespace wardom::doctor
