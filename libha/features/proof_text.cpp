#include "libha/features/proof_text.hpp"

#include "libha/core/detect/write_delay.hpp"

namespace wardom::daemon {

Duration delay_after_lease(const Sight& sight, HostId host) {
  const auto& evidence = sight.loop.member().evidence();
  return core::write_delay(evidence, host, evidence.of(host).incarnation(), Proof::lease_expired,
                           std::chrono::milliseconds{sight.geometry.l_late_ms});
}

std::string proof_text(const Sight& sight, const core::HostView& view, Instant now) {
  const auto& member = sight.loop.member();
  const auto proof = member.proof(view.host, now);
  if (proof.stands()) return std::string(core::to_text(proof.proof)) + ": " + proof.detail;
  std::string text =
      view.fence == FenceStage::fenced
          ? "storage-fenced: it cannot write to Ceph. That it is dead lacks " + proof.missing()
          : proof.missing();
  if (const auto late = delay_after_lease(sight, view.host);
      proof.lease_expires && late > Duration::zero())
    text += ", then its guests start after L_late " + wardom::to_text(late);
  return text;
}

bool silent(core::HostState state) {
  switch (state) {
    case core::HostState::unknown:
    case core::HostState::suspect:
      return true;
    case core::HostState::alive:
    case core::HostState::daemon_down:
    case core::HostState::mgmt_lost:
    case core::HostState::storage_lost:
    case core::HostState::isolated:
    case core::HostState::split:
    case core::HostState::storage_cut:
    case core::HostState::dead:
    case core::HostState::maintenance:
    case core::HostState::left:
      break;
  }
  return false;
}

}  // namespace wardom::daemon
