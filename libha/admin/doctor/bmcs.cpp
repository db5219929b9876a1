// The hosts' BMCs: that they answer, and that each is its host's own.
#include <algorithm>
#include <cstring>

#include "libha/admin/doctor/checks.hpp"

namespace wardom::doctor {
namespace {

constexpr int kAgentSaysOn = 0;
constexpr int kAgentSaysOff = 2;

// Its last line, without the agent's name.
std::string reason_in(std::string said) {
  while (said.ends_with('\n')) said.pop_back();
  said.erase(0, said.rfind('\n') + 1);
  constexpr std::string_view kName = "fence_wardom: ";
  if (said.starts_with(kName)) said.erase(0, kName.size());
  return said;
}

void judge_probe(const BmcProbe& probe, CheckResult& result) {
  const std::string remedy = "check the BMC, its network, and its entry in wardom.toml";
  const auto& ran = probe.ran;
  if (ran.code == kAgentSaysOn) return;
  if (ran.code == kAgentSaysOff) {
    result.warn(probe.host, "its BMC reads off",
                "power the host on; if it runs, correct its BMC address in wardom.toml");
  } else if (ran.start_error != 0) {
    result.fail(probe.host,
                std::string("fence_wardom cannot be run: ") + std::strerror(ran.start_error),
                "put /usr/sbin into PATH, or install Wardom again");
  } else if (!ran.code) {
    result.fail(probe.host, "its BMC did not answer in time", remedy);
  } else {
    result.fail(probe.host, "its power cannot be read: " + reason_in(ran.said), remedy);
  }
}

// wardomd's sessions outlast a change of the password. Its next login would not.
void judge_new_login(const BmcProbe& probe, const DaemonView& daemon, CheckResult& result) {
  const auto host =
      std::ranges::find_if(daemon.hosts, [&](const auto& one) { return one.name == probe.host; });
  // What wardomd cannot read either is among its own problems.
  if (host == daemon.hosts.end() || !host->power || probe.ran.start_error != 0) return;
  if (probe.ran.code == kAgentSaysOn || probe.ran.code == kAgentSaysOff) return;
  result.fail(probe.host,
              "its BMC answers wardomd, but a new login fails: " +
                  (probe.ran.code ? reason_in(probe.ran.said) : "no answer in time"),
              "if its password has changed, see \"Change the BMCs' password\" in hosts.md");
}

// wardomd reads these only once their domain is silent, and so cannot warn of them beforehand.
void judge_ward_probe(const BmcProbe& probe, CheckResult& result) {
  const auto& ran = probe.ran;
  if (ran.code == kAgentSaysOn || ran.code == kAgentSaysOff || ran.start_error != 0) return;
  result.warn(probe.host,
              "this host guards its domain, and cannot read its BMC, so a takeover would wait for "
              "the leases: " +
                  (ran.code ? reason_in(ran.said) : "no answer in time"),
              "check that this host reaches that BMC, and has its password file");
}

}  // namespace

CheckResult judge_bmcs(const Setup& setup, const DaemonView& daemon,
                       const std::vector<BmcProbe>& all_probes) {
  CheckResult result;
  std::vector<BmcProbe> probes;
  for (const auto& probe : all_probes)
    if (setup.config.find_host(probe.host)->domain == setup.self.domain)
      probes.push_back(probe);
    else
      judge_ward_probe(probe, result);
  std::vector<std::string> without;
  for (const auto* host : setup.config.members(setup.self.domain))
    if (!host->bmc && host->outlets.empty()) without.push_back(host->name);
  if (!without.empty())
    result.warn(listed(without), "no BMC, so only a lease, a reboot or an operator proves a death",
                "set `bmc` for the host in wardom.toml");
  if (!daemon.answers()) {
    result.summary = counted(probes.size(), "BMC") +
                     " of other hosts asked directly: all read on, none is another machine's";
    for (const auto& probe : probes) judge_probe(probe, result);
    return result;
  }
  result.summary = "wardomd reports no BMC as silent, lying or another machine's";
  for (const auto& probe : probes) judge_new_login(probe, daemon, result);
  // Only the decider is sure to poll them all.
  if (daemon.decider != daemon.self) return result;
  std::vector<std::string> unread;
  for (const auto& host : daemon.hosts)
    if (const auto* entry = setup.config.find_host(host.name);
        entry != nullptr && entry->bmc && !host.power)
      unread.push_back(host.name);
  if (!unread.empty())
    result.warn(listed(unread), "wardomd has no reading from the BMC just now",
                "if that lasts, `wardomctl status` gives the reason");
  return result;
}

}  // namespace wardom::doctor
