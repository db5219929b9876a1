// The management and storage networks.
#include <algorithm>

#include "libha/admin/doctor/checks.hpp"
#include "libha/base/text/firewall.hpp"

namespace wardom::doctor {
namespace {

void judge_own_link(const std::string& network, const std::string& address, const OwnLink& link,
                    CheckResult& result) {
  if (link.interface.empty())
    result.fail("", "no interface has this host's " + network + " address " + address,
                "configure the address, or correct `" + network + "` in wardom.toml on all hosts");
  else if (!link.carrier)
    result.fail("", link.interface + ", on the " + network + " network, is down or has no carrier",
                "see `ip link show " + link.interface + "`, then its cable and switch port");
}

bool status_names_link_of(const DaemonView& daemon, const std::string& host) {
  return std::ranges::any_of(daemon.problems, [&](const wire::ShownProblem& problem) {
    return problem.where == host && problem.check == "links";
  });
}

}  // namespace

CheckResult judge_links(const Setup& setup, const OwnLinks& own, const DaemonView& daemon) {
  const auto port = setup.config.beats.port;
  auto result = daemon.answers()
                    ? CheckResult{counted(setup.peers().size(), "other host") +
                                  " heard on the mgmt and storage networks, on UDP port " +
                                  std::to_string(port)}
                    : skipped("only wardomd hears the other hosts; this host's interfaces are up");
  for (const auto& [link, facts] : own)
    judge_own_link(link == Link::mgmt ? "mgmt" : "storage", setup.self.address(link), facts,
                   result);
  for (const auto& host : daemon.hosts) {
    if ((host.mgmt && host.storage) || status_names_link_of(daemon, host.name)) continue;
    // The check `domain` names a dead host, with its remedy.
    if (host.state == api::HostState::dead) continue;
    const std::string where = host.mgmt ? "the storage" : host.storage ? "the mgmt" : "either";
    result.warn(host.name,
                "is not heard on " + where + " network; its state is " + api::word_of(host.state),
                "see `wardomctl why " + host.name + "`; " + check_beat_port_text(port));
  }
  return result;
}

}  // namespace wardom::doctor
