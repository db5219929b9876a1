// The state volume, as this host reads it without the keeper.
#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {

CheckResult judge_volume(const Setup& setup, const VolumeFacts& facts) {
  const auto path = setup.config.volume.path.string();
  CheckResult result{path + " is readable; the slowest proof of a death takes " +
                     std::to_string(facts.slowest_proof_s) + " s"};
  if (!facts.error.message.empty()) {
    result.findings.push_back(failure_from(
        facts.error, "check this host's path to the storage, and volume.path in wardom.toml"));
    return result;
  }
  if (!facts.may_split.empty())
    result.fail(path, facts.may_split,
                "move it to a single LUN, NFS server or Ceph cluster with `wardomctl volume move`");
  if (!facts.hold.empty())
    result.warn(path, facts.hold, "see `wardomctl volume show`, and finish that work");
  for (const auto& warning : facts.warnings)
    result.warn(path, warning, "run `wardomctl volume check`");
  if (!facts.damaged.empty())
    result.fail(listed(facts.damaged), "damaged records on the state volume",
                "run `wardomctl volume check`");
  std::vector<std::string> without_room;
  for (const auto* host : setup.config.members(setup.self.domain))
    if (host->id.value > facts.max_host_id || host->domain.value > facts.max_domain_id)
      without_room.push_back(host->name);
  if (!without_room.empty())
    result.fail(listed(without_room),
                "no room on the state volume, which takes host ids up to " +
                    std::to_string(facts.max_host_id) + " and domain ids up to " +
                    std::to_string(facts.max_domain_id),
                "choose lower ids, or a larger volume with `wardomctl volume move`");
  const Duration feed_window = std::chrono::milliseconds{facts.feed_window_ms};
  if (feed_window != setup.config.timing.feed_window)
    result.fail(path,
                "has T_F = " + wardom::to_text(feed_window) + ", and timing.profile stands for " +
                    wardom::to_text(setup.config.timing.feed_window),
                "correct timing.profile in wardom.toml, or run `wardomctl volume profile`");
  if (!facts.still.empty() && facts.hold.empty())
    result.fail(listed(facts.still), "no heartbeat is written to the state volume",
                "see that the host is up, and `systemctl status wardom-keeper` there");
  return result;
}

}  // namespace wardom::doctor
