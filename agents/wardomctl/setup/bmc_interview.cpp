#include "agents/wardomctl/setup/bmc_interview.hpp"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <fstream>

#include "libha/config/values.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/core/detect/bmc_identities.hpp"
#include "libha/input/text.hpp"

namespace wardom::setup {
namespace {

struct BmcFault {
  std::string reason;
  bool may_be_the_account{false};
};
using BmcFaults = std::map<std::string, BmcFault>;  // by host

// Empty: as far as anything tells, it is the host's own.
std::string why_not_its_own(const Cluster& cluster, const Config& config, const HostConfig& host,
                            const BmcReading& reading) {
  core::BmcIdentities identities;
  for (const auto& member : cluster.members)
    identities.set_dmi(HostId{member.id}, parse_bits(member.facts.dmi_uuid).value_or(Bits128{}));
  if (host.bmc->guid) identities.set_configured(host.id, *host.bmc->guid);
  const auto guid = parse_bits(reading.guid).value_or(Bits128{});
  identities.set_reported(host.id, guid);
  const auto identity = identities.of(host.id);
  if (identity.owner != kNoHost)
    return "that is the BMC of " + config.find_host(identity.owner)->name;
  if (!reading.on) return "it reads off while " + host.name + " runs, so it is another machine's";
  if (!identity.disabled()) return {};
  return "its system GUID is not that of " + host.name +
         "; if it does reach this very machine, add --set host." + host.name +
         ".bmc.guid=" + to_uuid(core::smbios_order(guid));
}

class BmcInterview {
 public:
  BmcInterview(const Options& options, const Cluster& cluster, Hosts& hosts,
               const Dialogue& dialogue, Choices& choices)
      : options_(options),
        cluster_(cluster),
        hosts_(hosts),
        dialogue_(dialogue),
        choices_(choices) {}

  Outcome<void> run() {
    const auto given = given_bmcs(options_, cluster_);
    if (!given) return given.as_failure();
    std::string fallback;  // after a host without a BMC, the next is likely to have none
    for (const auto& member : cluster_.members) {
      const auto& name = member.name();
      const auto flag = given.value().contains(name) ? Given{given.value().at(name)} : Given{};
      if (auto asked = ask_address(name, flag, fallback); !asked) return asked;
      fallback = choices_.has_bmc(name) || !dialogue_.has_person() ? "" : kNone;
    }
    for (bool needs_account = true;;) {
      if (!cluster_.any([&](const HostFacts& host) { return choices_.has_bmc(host.name); }))
        return success();
      if (needs_account)
        if (auto asked = ask_account(); !asked) return asked;
      const auto faults = try_bmcs();
      if (faults.empty()) return success();
      if (auto asked = ask_again(faults); !asked) return asked;
      needs_account = std::ranges::any_of(faults, [&](const auto& fault) {
        return fault.second.may_be_the_account && choices_.has_bmc(fault.first);
      });
    }
  }

 private:
  Outcome<void> ask_address(const std::string& host, const Given& given,
                            const std::string& fallback) {
    return dialogue_.settle(
        {"--bmc " + host + "=", "BMC of " + host + ", as ADDRESS[:PORT], or none", given, fallback},
        [&](const std::string& answer) -> Result<void> {
          const bool is_none = input::lower_case(answer) == kNone;
          if (!is_none && !parse_host_port(answer))
            return failure("give a host name or an IP address, optionally with :PORT, or none");
          choices_.bmcs[host] = is_none ? kNone : answer;
          return success();
        });
  }

  Outcome<void> ask_again(const BmcFaults& faults) {
    std::vector<std::string> lines;
    for (const auto& [host, fault] : faults)
      lines.push_back((dialogue_.has_person() ? "" : "--bmc ") + host + "=" +
                      choices_.bmcs.at(host) + ": " + fault.reason);
    if (input::trim(choices_.bmc_password) != choices_.bmc_password)
      lines.emplace_back("the password begins or ends with a blank, which counts as part of it");
    if (!dialogue_.has_person())
      return stop(kUsage,
                  "with --bmc, --bmc-user and --bmc-password-file as given:" + indented(lines));
    dialogue_.say("  " + joined(lines, "\n  "));
    for (const auto& fault : faults) {
      const auto before = choices_.bmcs.at(fault.first);
      if (auto asked = ask_address(fault.first, {}, before); !asked) return asked;
    }
    return success();
  }

  // Flags count the first time only; after that, the last answers are the defaults.
  Outcome<void> ask_account() {
    const bool is_first = choices_.bmc_password.empty();
    const auto flag = [&](const Given& given) { return is_first ? given : Given{}; };
    auto asked = dialogue_.settle(
        {"--bmc-protocol", "BMC protocol, ipmi or redfish", flag(options_.bmc_protocol),
         choices_.bmc_protocol, !flag(options_.bmc_user)},
        one_of({"ipmi", "redfish"}, choices_.bmc_protocol));
    if (!asked) return asked;
    const bool redfish = choices_.bmc_protocol == "redfish";
    asked = dialogue_.settle(
        {"--bmc-user", "BMC user", flag(options_.bmc_user), choices_.bmc_user},
        of_length(redfish ? kMaxRedfishUserBytes : kMaxBmcUserBytes, choices_.bmc_user));
    if (!asked) return asked;
    asked = ask_password(flag(options_.bmc_password_file),
                         redfish ? kMaxRedfishPasswordBytes : kMaxBmcPasswordBytes);
    if (!asked) return asked;
    choices_.bmc_ca.clear();
    if (!redfish || (all_have_fingerprints() && !options_.bmc_ca_file)) return success();
    return dialogue_.settle({"--bmc-ca-file", "PEM file that verifies the BMCs' certificates",
                             flag(options_.bmc_ca_file), ca_path_},
                            [&](const std::string& path) -> Result<void> {
                              auto text = read_ca_file(path);
                              if (!text) return text.error();
                              ca_path_ = path;
                              choices_.bmc_ca = std::move(text).value();
                              return success();
                            });
  }

  static Accept of_length(std::size_t most, std::string& chosen) {
    return [most, &chosen](const std::string& answer) -> Result<void> {
      if (answer.empty() || answer.size() > most)
        return failure("this protocol takes 1 to " + std::to_string(most) + " bytes");
      chosen = answer;
      return success();
    };
  }

  Outcome<void> ask_password(const Given& file, std::size_t most) {
    if (file) {
      auto password = load_password(*file, most);
      if (password) {
        choices_.bmc_password = std::move(password).value();
        return success();
      }
      const auto reason = "--bmc-password-file " + password.error().message;
      if (!dialogue_.has_person()) return stop(kUsage, reason);
      dialogue_.say("  " + reason);
    }
    return dialogue_.settle({.flag = "--bmc-password-file",
                             .prompt = "BMC password",
                             .fallback = choices_.bmc_password,
                             .secret = true},
                            of_length(most, choices_.bmc_password));
  }

  [[nodiscard]] bool all_have_fingerprints() const {
    return cluster_.all([&](const HostFacts& host) {
      return !choices_.has_bmc(host.name) ||
             std::ranges::any_of(choices_.settings, [&](const Setting& one) {
               return one.table == "host." + host.name && one.key == "bmc.fingerprint";
             });
    });
  }

  // Such as one address for two hosts.
  [[nodiscard]] BmcFaults faults_in(const std::vector<ConfigProblem>& problems) const {
    BmcFaults faults;
    for (const auto& problem : problems) {
      auto hosts = cluster_.names_of([&](const HostFacts& host) {
        return problem.key.starts_with("host." + host.name + ".bmc");
      });
      const bool is_common = hosts.empty();
      if (is_common)
        hosts =
            cluster_.names_of([&](const HostFacts& host) { return choices_.has_bmc(host.name); });
      for (const auto& host : hosts)
        faults[host] = {"`" + problem.key + "` " + problem.what, is_common};
    }
    return faults;
  }

  BmcFaults try_bmcs() {
    const auto text = config_text(cluster_, choices_);
    const auto [config, problems] = check_config(text);
    if (!problems.empty()) return faults_in(problems);
    dialogue_.say("Reading the BMCs ...");
    std::vector<Call> calls;
    std::vector<const HostConfig*> owners;
    for (std::size_t at = 0; at < config.hosts.size(); ++at) {
      const auto& host = config.hosts[at];
      if (!host.bmc) continue;
      owners.push_back(&host);
      // From its neighbour: a host cannot reach a BMC with which it shares a port.
      calls.push_back({(at + 1) % config.hosts.size(), "bmc",
                       boost::json::value_from(
                           BmcQuery{text, host.name, choices_.bmc_password, choices_.bmc_ca})});
    }
    BmcFaults faults;
    const auto readings = hosts_.ask<BmcReading>(calls);
    for (std::size_t at = 0; at < readings.size(); ++at) {
      const auto& host = *owners[at];
      if (!readings[at])
        faults[host.name] = {readings[at].error().message, false};
      else if (const auto& reading = readings[at].value(); !reading.error.empty())
        faults[host.name] = {
            config.hosts[calls[at].host].name + " cannot read it: " + reading.error, true};
      else if (auto why = why_not_its_own(cluster_, config, host, reading); !why.empty())
        faults[host.name] = {std::move(why), false};
    }
    return faults;
  }

  const Options& options_;
  const Cluster& cluster_;
  Hosts& hosts_;
  const Dialogue& dialogue_;
  Choices& choices_;
  std::string ca_path_;
};

}  // namespace

Outcome<std::map<std::string, std::string>> given_bmcs(const Options& options,
                                                       const Cluster& cluster) {
  const auto names = cluster.names_of([](const HostFacts&) { return true; });
  std::map<std::string, std::string> given;
  if (options.bmcs == std::vector<std::string>{kNone}) {
    for (const auto& name : names) given[name] = kNone;
    return given;
  }
  for (const auto& pair : options.bmcs) {
    const auto equals = pair.find('=');
    const std::string host(input::trim(pair.substr(0, equals)));
    const auto flag = "--bmc " + input::printable(pair);
    if (equals == std::string::npos || std::ranges::count(names, host) == 0)
      return stop(kUsage, flag + ": give HOST=ADDRESS, for the hosts " + joined(names));
    if (!given.emplace(host, input::trim(pair.substr(equals + 1))).second)
      return stop(kUsage, flag + ": that host is named twice");
  }
  return given;
}

Result<std::string> read_ca_file(const std::string& path) {
  constexpr std::size_t kMaxBytes = 1024 * 1024;
  BmcConfig bmc;
  bmc.protocol = BmcProtocol::redfish;
  bmc.ca_file = path;
  if (auto usable = check_ca_file(bmc); !usable) return usable.error();
  std::ifstream file(path, std::ios::binary);
  auto text = input::read_bytes(file, kMaxBytes);
  if (text && text.value().find("PRIVATE KEY-----") != std::string::npos)
    return failure(
        "it holds a private key, which must not go to the hosts; give certificates only");
  return text;
}

Outcome<void> ask_for_bmcs(const Options& options, const Cluster& cluster, Hosts& hosts,
                           const Dialogue& dialogue, Choices& choices) {
  return BmcInterview(options, cluster, hosts, dialogue, choices).run();
}

}  // namespace wardom::setup
