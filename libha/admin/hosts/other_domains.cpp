#include "libha/admin/hosts/other_domains.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <sstream>

#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::host_admin {
namespace {

constexpr std::chrono::seconds kListedWithin{30};

}  // namespace

DefinedElsewhere defined_in_other_domains(LocalDomain& domain) {
  std::vector<remote::Host> hosts;
  for (const auto& host : domain.config().hosts)
    if (host.domain != domain.self().domain) hosts.push_back(domain.remote(host));
  const auto answers = domain.ssh().run_on(
      hosts, {{"virsh", "-c", "qemu:///system", "list", "--all", "--uuid"}, {}, kListedWithin});
  DefinedElsewhere found;
  for (std::size_t at = 0; at < hosts.size(); ++at) {
    if (!answers[at] || answers[at].value().code != 0) {
      found.silent.push_back(hosts[at].name);
      continue;
    }
    std::istringstream lines(answers[at].value().out);
    for (std::string uuid; lines >> uuid;) found.hosts.emplace(uuid, hosts[at].name);
  }
  return found;
}

Outcome<void> check_not_avoided_elsewhere(LocalDomain& domain, const HostConfig& host,
                                          const std::vector<std::string>& skipped_hosts) {
  const auto& domains = domain.config().domains;
  std::vector<std::string> refusals(domains.size());
  domain.ssh().for_each(domains.size(), [&](std::size_t at) {
    if (domains[at].id == host.domain) return;
    for (const auto* asked : domain.config().members(domains[at].id)) {
      if (std::ranges::contains(skipped_hosts, asked->name)) continue;
      const auto said = domain.run(*asked, {"wardomctl", "guest", "list", "--json"}, kListedWithin);
      const auto guests =
          mapping::parse<api::ListGuests::Reply>(said ? said.value() : std::string());
      if (!guests) continue;
      for (const auto& guest : guests.value())
        if (std::ranges::contains(guest.avoids_elsewhere, host.name))
          refusals[at] = input::printable(guest.name) + " is in domain " + domains[at].name +
                         " and is to avoid " + host.name + ", which would not pass to the " +
                         "successor; on " + asked->name + ", migrate it back to this domain, or " +
                         "run `wardomctl guest set " + shell_word(guest.name) + " --avoid none`";
      return;
    }
  });
  std::erase(refusals, "");
  if (refusals.empty()) return success();
  return stop(kRefused, joined(refusals, "\n  "));
}

}  // namespace wardom::host_admin
