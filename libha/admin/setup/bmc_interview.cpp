#include "libha/admin/setup/bmc_interview.hpp"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <fstream>
#include <set>

#include "libha/admin/setup/plan.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/redfish_keys.hpp"
#include "libha/config/values.hpp"
#include "libha/core/base/machine_guid.hpp"
#include "libha/core/detect/bmc_identities.hpp"

namespace wardom::setup {
namespace {

struct BmcFault {
  std::string reason;
  bool may_be_the_account{false};
  std::string unrelated_guid{};  // it is no host's DMI UUID, so only a person can tell whose it is
  bool is_anothers{false};       // the address reaches another machine
  std::string owner{};           // that machine, if it is a host
};
using BmcFaults = std::map<std::string, BmcFault>;  // by host

bool is_same_bmc(const BmcConfig& a, const BmcConfig& b) {
  return (a.address == b.address && a.port == b.port && a.system == b.system) ||
         is_same_bmc_in_another_form(a, b);
}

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

constexpr std::string_view kSetFlag = "--set ";
constexpr const char* kIdentifyHint = "turn on the identify LED through it";

struct BmcFindings {
  BmcFaults faults;
  std::map<std::string, std::string> doubts;  // by host: why its BMC cannot be verified
};

// All together, as wardomd will: only that shows one BMC behind two addresses.
void judge_readings(const Cluster& cluster, const Config& config,
                    const std::map<std::string, BmcReading>& readings, BmcFindings& findings) {
  const auto guid_of = [](const BmcReading& one) {
    return parse_bits(one.guid).value_or(Bits128{});
  };
  core::BmcIdentities identities;
  for (const auto& member : cluster.members)
    identities.set_dmi(HostId{member.id}, parse_bits(member.facts.dmi_uuid).value_or(Bits128{}));
  for (const auto& [name, reading] : readings) {
    const auto& host = *config.find_host(name);
    if (host.bmc->guid) identities.set_configured(host.id, *host.bmc->guid);
    identities.set_reported(host.id, guid_of(reading));
  }
  const auto name_of = [&](HostId id) { return config.find_host(id)->name; };
  for (const auto& [name, reading] : readings) {
    const auto& host = *config.find_host(name);
    const auto identity = identities.of(host.id);
    if (auto why = why_not_its_own(cluster, config, host, reading); !why.empty()) {
      auto& fault = findings.faults[name] = {std::move(why)};
      if (identity.owner != kNoHost) fault.owner = name_of(identity.owner);
      fault.is_anothers = !reading.on || identity.owner != kNoHost;
      if (fault.is_anothers || host.bmc->guid) continue;
      fault.reason += std::string(". To check, ") + kIdentifyHint;
      if (identity.disabled())
        fault.unrelated_guid = to_uuid(core::smbios_order(guid_of(reading)));
      else  // two addresses report it
        fault.reason = identities.describe(host.id, name_of).what + "; " + fault.reason;
    } else if (identity.state == core::BmcIdentity::State::unknown) {
      findings.doubts[name] = identities.describe(host.id, name_of).what;
    }
  }
}

// Each from its host's neighbour: a host cannot reach a BMC with which it shares a port.
BmcFindings read_bmcs(const Cluster& cluster, Hosts& hosts, const Config& config,
                      const std::vector<BmcQuery>& queries) {
  std::vector<Call> calls;
  for (const auto& query : queries) {
    const auto own = std::ranges::find(cluster.members, query.host, &Member::name);
    const auto next = static_cast<std::size_t>(own - cluster.members.begin()) + 1;
    calls.push_back({next % cluster.members.size(), "bmc", boost::json::value_from(query)});
  }
  BmcFindings findings;
  std::map<std::string, BmcReading> readings;
  const auto replies = hosts.ask<BmcReading>(calls);
  for (std::size_t at = 0; at < replies.size(); ++at) {
    const auto& name = queries[at].host;
    if (!replies[at])
      findings.faults[name] = {replies[at].error().message, false};
    else if (const auto& reading = replies[at].value(); !reading.error.empty())
      findings.faults[name] = {
          cluster.members[calls[at].host].name() + " cannot read it: " + reading.error, true};
    else
      readings[name] = reading;
  }
  judge_readings(cluster, config, readings, findings);
  return findings;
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
      doubts_.clear();
      if (!cluster_.any([&](const HostFacts& host) { return choices_.has_bmc(host.name); }))
        return success();
      if (needs_account)
        if (auto asked = ask_account(); !asked) return asked;
      auto findings = try_bmcs();
      if (auto asked = ask_who_can_tell(findings); !asked) return asked;
      doubts_ = findings.doubts;
      const auto& faults = findings.faults;
      if (faults.empty()) return success();
      if (auto asked = ask_again(faults); !asked) return asked;
      needs_account = !std::exchange(has_new_setting_, false) &&
                      std::ranges::any_of(faults, [&](const auto& fault) {
                        return fault.second.may_be_the_account && choices_.has_bmc(fault.first);
                      });
    }
  }

  [[nodiscard]] std::vector<std::string> notes() const {
    std::vector<std::string> lines;
    lines.reserve(doubts_.size());
    for (const auto& [host, why] : doubts_)
      lines.push_back(joined({host, why}, ": ") + ". To check " + choices_.bmcs.at(host) + ", " +
                      kIdentifyHint);
    return lines;
  }

 private:
  // Whether the person says that the address reaches that host; asked once for each pair.
  Outcome<bool> is_vouched_for(const std::string& host, const std::string& why) {
    const auto& address = choices_.bmcs.at(host);
    if (vouched_.contains({host, address})) return boost::outcome_v2::success(true);
    dialogue_.say("  " + host + "=" + address + ": " + why);
    auto yes = dialogue_.agrees(
        "Does " + address + " reach " + host + "? To check, " + kIdentifyHint, false,
        "Wardom cannot verify that this BMC belongs to that host. Answer yes only if you have "
        "checked it: with a wrong address, Wardom would power off another machine.");
    if (yes && yes.value()) vouched_.emplace(host, address);
    return yes;
  }

  // What no GUID settles is put to the person, once nothing else is wrong.
  Outcome<void> ask_who_can_tell(BmcFindings& findings) {
    auto& faults = findings.faults;
    const auto is_certain = [](const auto& one) { return one.second.unrelated_guid.empty(); };
    if (!dialogue_.has_person() || std::ranges::any_of(faults, is_certain)) return success();
    auto questions = findings.doubts;
    for (const auto& [host, fault] : faults)
      questions[host] = "its system GUID, " + fault.unrelated_guid + ", is no host's DMI UUID";
    std::vector<Setting> guids;
    for (const auto& [host, why] : questions) {
      const auto yes = is_vouched_for(host, why);
      if (!yes) return yes.as_failure();
      if (!yes.value()) {
        faults[host] = {.reason = "it is not known to be that host's", .is_anothers = true};
      } else if (faults.contains(host)) {
        guids.push_back({"host." + host, "bmc.guid", '"' + faults[host].unrelated_guid + '"'});
        faults.erase(host);
      }
    }
    // Only after the last reading, since a configured GUID hides a duplicate.
    if (faults.empty())
      choices_.settings.insert(choices_.settings.end(), guids.begin(), guids.end());
    return success();
  }

  Outcome<void> ask_address(const std::string& host, const Given& given,
                            const std::string& fallback) {
    return dialogue_.settle(
        {"--bmc " + host + "=", "BMC of " + host + ", as ADDRESS[:PORT], or none", given, fallback},
        [&](const std::string& answer) -> Result<void> {
          if (choices_.bmcs.contains(host) && answer.starts_with(kSetFlag))
            return take_setting(answer.substr(kSetFlag.size()));
          const bool is_none = input::lower_case(answer) == kNone;
          if (!is_none && !parse_host_port(answer))
            return failure("give a host name or an IP address, optionally with :PORT, or none");
          choices_.bmcs[host] = is_none ? kNone : answer;
          return success();
        });
  }

  // What a fault's message advises, typed at the prompt. All answers so far are kept.
  Result<void> take_setting(std::string text) {
    if (text.size() >= 2 && text.front() == '\'' && text.back() == '\'')
      text = text.substr(1, text.size() - 2);
    const auto setting = setting_of(text, cluster_);
    if (!setting) return setting.error();
    auto changed = choices_;
    std::erase_if(changed.settings, [&](const Setting& one) {
      return one.table == setting.value().table && one.key == setting.value().key;
    });
    changed.settings.push_back(setting.value());
    const auto problems = check_config(config_text(cluster_, changed)).problems;
    if (!problems.empty())
      return failure("`" + problems.front().key + "` " + problems.front().what);
    choices_ = std::move(changed);
    has_new_setting_ = true;
    return success();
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
    dialogue_.say("  In place of an address you can type --set KEY=VALUE; your answers are kept.");
    for (const auto& [host, fault] : faults)
      if (!fault.owner.empty()) proved_[fault.owner] = choices_.bmcs.at(host);
    for (const auto& [host, fault] : faults)
      if (auto asked = ask_address(host, {}, default_after(host, fault));
          !asked || has_new_setting_)
        return asked;
    return success();
  }

  [[nodiscard]] std::string default_after(const std::string& host, const BmcFault& fault) const {
    if (proved_.contains(host)) return proved_.at(host);
    const auto& before = choices_.bmcs.at(host);
    const auto is_it = [&](const auto& one) { return one.second == before; };
    return fault.is_anothers || std::ranges::any_of(proved_, is_it) ? "" : before;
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
  [[nodiscard]] BmcFaults faults_in(const Config& config,
                                    const std::vector<ConfigProblem>& problems) const {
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
    // The file blames the second of two hosts, but the first may be the wrong one.
    for (const auto& one : config.hosts)
      for (const auto& other : config.hosts)
        if (&one != &other && one.bmc && other.bmc && is_same_bmc(*one.bmc, *other.bmc))
          faults.try_emplace(one.name, BmcFault{other.name + " has that address too"});
    return faults;
  }

  BmcFindings try_bmcs() {
    const auto text = config_text(cluster_, choices_);
    const auto [config, problems] = check_config(text);
    if (!problems.empty()) return {faults_in(config, problems), {}};
    dialogue_.say("Reading the BMCs ...");
    std::vector<BmcQuery> queries;
    for (const auto& host : config.hosts)
      if (host.bmc)
        queries.push_back({text, host.name, choices_.bmc_password, choices_.bmc_ca, true});
    return read_bmcs(cluster_, hosts_, config, queries);
  }

  const Options& options_;
  const Cluster& cluster_;
  Hosts& hosts_;
  const Dialogue& dialogue_;
  Choices& choices_;
  std::string ca_path_;
  bool has_new_setting_{false};
  std::map<std::string, std::string> doubts_;
  std::map<std::string, std::string> proved_;  // by host: an address that has shown its GUID
  std::set<std::pair<std::string, std::string>> vouched_;  // host and address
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
    if (equals == std::string::npos || !std::ranges::contains(names, host))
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

Outcome<std::vector<std::string>> ask_for_bmcs(const Options& options, const Cluster& cluster,
                                               Hosts& hosts, const Dialogue& dialogue,
                                               Choices& choices) {
  BmcInterview questions(options, cluster, hosts, dialogue, choices);
  if (const auto asked = questions.run(); !asked) return asked.as_failure();
  return questions.notes();
}

Outcome<void> try_given_files(const Cluster& cluster, Hosts& hosts, const std::string& config_text,
                              const FileContents& given) {
  if (given.empty()) return success();
  const auto config = check_config(config_text).config;
  const auto of_hosts =
      hosts.ask_all<FileContents>("files", boost::json::value_from(named_files(config)));
  if (!of_hosts) return refusal({of_hosts.error().message});
  auto contents = given;
  auto untried = given;
  for (const auto& files : of_hosts.value())
    for (const auto& [path, content] : files) {
      if (!content.empty()) contents.emplace(path, content);
      if (given.contains(path) && given.at(path) == content) untried.erase(path);
    }
  std::vector<BmcQuery> queries;
  for (const auto& member : cluster.members) {
    const auto& bmc = config.find_host(member.name())->bmc;
    if (!bmc || !(untried.contains(bmc->password_file) || untried.contains(bmc->ca_file))) continue;
    const auto line = contents[bmc->password_file];
    if (line.empty()) continue;  // the plan names the missing file
    queries.push_back(
        {config_text, member.name(), line.substr(0, line.find('\n')), contents[bmc->ca_file]});
  }
  std::vector<std::string> lines;
  for (const auto& [host, fault] : read_bmcs(cluster, hosts, config, queries).faults)
    lines.push_back("BMC of " + host + ": " + fault.reason);
  if (lines.empty()) return success();
  return stop(kUsage, "with --bmc-password-file and --bmc-ca-file as given:" + indented(lines));
}

}  // namespace wardom::setup
