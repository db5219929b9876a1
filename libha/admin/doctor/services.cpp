// wardomd and wardom-keeper on this host, and the domain as wardomd sees it.
#include <algorithm>

#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

constexpr const char* kNeedsViewer = "needs root, or the role viewer";

}  // namespace

CheckResult judge_services(const DaemonView& daemon, bool keeper_runs) {
  if (daemon.refuses) return skipped(kNeedsViewer);
  CheckResult result{"wardomd answers, and is connected to wardom-keeper"};
  if (!daemon.answers())
    result.findings.push_back(failure_from(daemon.error, "see `journalctl -u wardomd`"));
  if (daemon.has_keeper) return result;
  if (!keeper_runs)
    result.fail("", "wardom-keeper does not run",
                "`systemctl start wardom-keeper` at once: a host that holds a lease is reset "
                "without it");
  else if (daemon.answers())
    result.fail("", "wardom-keeper runs, but does not give wardomd the state volume",
                "see the volume check, and `journalctl -u wardom-keeper`");
  return result;
}

CheckResult judge_domain(const DaemonView& daemon) {
  if (daemon.refuses) return skipped(kNeedsViewer);
  if (!daemon.answers()) return skipped("only wardomd can tell; try another host");
  const auto alive =
      std::ranges::count(daemon.hosts, api::HostState::alive, &DaemonView::Host::state);
  CheckResult result{daemon.decider + " decides; " + std::to_string(alive) + " of " +
                     counted(daemon.hosts.size(), "host") + " alive; " +
                     counted(daemon.guests, "protected guest")};
  if (daemon.decider.empty())
    result.fail("", "no host is known to decide, so no guest would be recovered",
                "mend what the other checks name; an election takes a few seconds");
  for (const auto& host : daemon.hosts)
    if (host.state == api::HostState::maintenance)
      result.warn(host.name, "is in maintenance, and takes no guests",
                  "`wardomctl host maintenance off " + host.name + "` when the work is done");
  return result;
}

}  // namespace wardom::doctor
