#include "libha/admin/setup/existing_config.hpp"

#include <algorithm>
#include <functional>

#include "libha/admin/setup/bmc_interview.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/input/toml_source.hpp"
#include "libha/config/values.hpp"

namespace wardom::setup {
namespace {

// Of the ring's member in the file; empty: it is not on any link.
std::string link_of(const Member& member, const std::string& address) {
  for (const auto& [link, own] : member.addresses)
    if (own == address) return std::to_string(link);
  return {};
}

// Empty: the ring is one domain of the file.
std::string why_foreign(const Cluster& cluster, const Config& config) {
  const auto* first = config.find_host(cluster.members.front().name());
  for (const auto& member : cluster.members) {
    const auto* host = config.find_host(member.name());
    if (host == nullptr) return "it lacks the host " + member.name();
    if (host->id.value != member.id)
      return "it gives " + member.name() + " another id than corosync.conf does";
    if (host->domain != first->domain)
      return "it has " + member.name() + " in another domain than " + first->name;
  }
  if (config.members(first->domain).size() != cluster.members.size())
    return "its domain has hosts that corosync.conf lacks";
  return {};
}

// Empty: that file is broken, is of other hosts altogether, or has only the ring's.
std::string why_irreplaceable(const Cluster& cluster, const HostFacts& holder) {
  const auto [config, problems] = check_config(holder.config);
  if (!problems.empty()) return {};
  std::vector<std::string> outside;
  for (const auto& host : config.hosts)
    if (!cluster.any([&](const HostFacts& member) { return member.name == host.name; }))
      outside.push_back(host.name);
  if (outside.empty() || outside.size() == config.hosts.size()) return {};
  return "the file of " + holder.name + " has hosts that corosync.conf lacks, such as " +
         outside.front() + ", so setup does not replace it. Correct corosync.conf, or edit the " +
         "file and run `wardomctl config push`; remove the file only if no host has ever used it";
}

bool has_bmc_at(const HostConfig& host, const std::string& address) {
  if (!host.bmc) return address == kNone;
  const auto target = parse_host_port(address);
  const bool redfish = host.bmc->protocol == BmcProtocol::redfish;
  return target && target->host == host.bmc->address &&
         target->port.value_or(redfish ? kDefaultRedfishPort : kDefaultBmcPort) == host.bmc->port;
}

}  // namespace

Result<void> check_replaceable(const Cluster& cluster) {
  for (const auto& member : cluster.members)
    if (const auto why = why_irreplaceable(cluster, member.facts); !why.empty())
      return failure(why);
  return success();
}

std::string overwrite_hint(const Cluster& cluster) {
  if (const auto allowed = check_replaceable(cluster); !allowed) return allowed.error().message;
  const auto running = cluster.names_of(std::mem_fn(&HostFacts::runs_wardom));
  if (running.empty()) return "--overwrite replaces it";
  return "--overwrite replaces no file while Wardom runs on " + joined(running);
}

Outcome<std::string> existing_config(const Cluster& cluster) {
  const auto holder = std::ranges::find_if(
      cluster.members, [](const Member& member) { return !member.facts.config.empty(); });
  if (holder == cluster.members.end()) return std::string();
  const auto& text = holder->facts.config;
  const bool converts = !cluster.any(std::mem_fn(&HostFacts::runs_wardom));
  const auto others = cluster.names_of([&](const HostFacts& host) {
    return !host.config.empty() && !(converts ? has_config(host, text) : host.config == text);
  });
  if (!others.empty())
    return refusal({joined(others) + ": " + kDefaultConfigFile + " differs from that of " +
                    holder->name() + "; `wardomctl config push` spreads the right one; " +
                    overwrite_hint(cluster)});
  const auto file = holder->name() + ": " + kDefaultConfigFile;
  const auto checked = check_config(text);
  if (!checked.problems.empty())
    return refusal({to_text(checked.problems.front(), file), overwrite_hint(cluster)});
  if (const auto usable = check_migration_uri(checked.config); !usable)
    return refusal(
        {file + ": " + usable.error().message + "; correct it, and run `wardomctl config push`"});
  if (const auto why = why_foreign(cluster, checked.config); !why.empty())
    return refusal(
        {file + " does not describe these hosts: " + why + "; " + overwrite_hint(cluster)});
  return converts ? input::toml_source(text).text : text;
}

Outcome<void> check_flags_agree(const Options& options, const std::vector<Setting>& settings,
                                const Cluster& cluster, const std::string& config_text) {
  const auto config = check_config(config_text).config;
  const auto bmcs = given_bmcs(options, cluster);
  if (!bmcs) return bmcs.as_failure();
  std::vector<std::string> differing;
  const auto compare = [&](const std::string& flag, const Given& given, const std::string& has) {
    const auto line = flag + ": the file has " + (has.empty() ? "another" : input::printable(has));
    if (given && *given != has && !std::ranges::contains(differing, line))
      differing.push_back(line);
  };
  compare("--volume", options.volume, config.volume.path);
  compare("--profile", options.profile, to_text(config.timing.profile));
  compare("--watchdog", options.watchdog, config.watchdog.device.value_or(kNone));
  compare("--health", options.health, config.health.given ? to_text(config.health.mode) : "off");
  compare("--storage-fence", options.storage_fence,
          config.ceph && config.ceph->fence ? "yes" : "no");
  compare("--migration-uri", options.migration_uri,
          config.migration ? config.migration->uri : kNone);
  compare("--protect-new", options.protect_new, config.guests.protect_new ? "yes" : "no");
  const auto gets_alerts = [&](const ReportSink& sink) {
    return sink.url == options.alerts || std::ranges::contains(sink.mail_to, options.alerts);
  };
  if (std::ranges::none_of(config.reports, gets_alerts))
    compare("--alerts", options.alerts, config.reports.empty() ? kNone : "");
  const auto uses_server = [&](const ReportSink& sink) {
    return sink.url == options.mail_server ||
           sink.url == "smtp://" + options.mail_server.value_or("");
  };
  if (std::ranges::none_of(config.reports, uses_server))
    compare("--mail-server", options.mail_server, "");
  for (const auto& member : cluster.members) {
    const auto& host = *config.find_host(member.name());
    compare("--mgmt-link", options.mgmt_link, link_of(member, host.mgmt));
    compare("--storage-link", options.storage_link, link_of(member, host.storage));
    if (bmcs.value().contains(host.name) && !has_bmc_at(host, bmcs.value().at(host.name)))
      differing.push_back("--bmc " + host.name + ": the file has " +
                          (host.bmc ? host.bmc->address : kNone));
    if (!host.bmc) continue;
    compare("--bmc-user", options.bmc_user, host.bmc->user);
    compare("--bmc-protocol", options.bmc_protocol,
            host.bmc->protocol == BmcProtocol::redfish ? "redfish" : "ipmi");
  }
  for (const auto& setting : settings)
    if (!has_setting(config_text, setting))
      differing.push_back("--set " + setting.table + "." + setting.key + ": the file lacks that");
  if (differing.empty()) return success();
  return stop(kRefused, std::string("the hosts have a wardom.toml that says something else:") +
                            indented(differing) +
                            "\nLeave these options out to keep the file. To change it, edit it and "
                            "run `wardomctl config push`; " +
                            overwrite_hint(cluster));
}

}  // namespace wardom::setup
