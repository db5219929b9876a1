#include "domain-split/files.hpp"

#include <algorithm>
#include <map>

#include "domain-split/losses.hpp"
#include "domain-split/ring.hpp"
#include "libha/base/input/toml_source.hpp"

namespace wardom::split {
namespace {

// Half a token without an answer takes a link out of use, and knet looks at links each 200 ms.
constexpr int kPingIntervalMs = 200;
constexpr int kPingTimeoutMs = 500;

std::string quoted(const std::string& text) { return input::toml_string(text); }

std::string host_table(const Host& host, const std::string& domain, unsigned id) {
  std::string text = "\n[[host]]\nname = " + quoted(host.name) + "\nid = " + std::to_string(id) +
                     "\ndomain = " + quoted(domain) + "\nmgmt = " + quoted(host.mgmt) +
                     "\nstorage = " + quoted(host.storage) + "\n";
  if (!host.bmc.empty()) text += "bmc = " + quoted(host.bmc) + "\n";
  std::string labels;
  for (const auto kind : kKinds)
    for (const auto& name : host.of(kind))
      labels += (labels.empty() ? "" : ", ") + quoted(std::string(to_text(kind)) + "-" + name);
  return labels.empty() ? text : text + "labels = [" + labels + "]\n";
}

// Which of the hosts that `config` lacks have no addresses, or somebody else's; empty: none.
std::string fault_of_addresses(const Site& site, const Config& config) {
  std::string missing;
  std::size_t count = 0;
  std::map<std::string, std::string> owners;
  for (const auto& host : config.hosts)
    for (const auto& address : {host.mgmt, host.storage, host.bmc ? host.bmc->address : ""})
      owners.emplace(address, host.name);
  for (const auto& host : site.hosts) {
    if (const auto* known = config.find_host(host.name)) {
      if (host.mgmt == known->storage || host.storage == known->mgmt)
        return "the inventory has `mgmt` and `storage` of " + host.name +
               " the other way round than wardom.toml; correct its columns";
      continue;
    }
    if ((host.mgmt.empty() || host.storage.empty()) && ++count <= 8)
      missing += (missing.empty() ? "" : ", ") + host.name;
    for (const auto& address : {host.mgmt, host.storage, host.bmc}) {
      if (address.empty()) continue;
      const auto [known, fresh] = owners.emplace(address, host.name);
      if (!fresh)
        return "hosts " + known->second + " and " + host.name + " both have the address " + address;
    }
  }
  if (count > 8) missing += " and " + std::to_string(count - 8) + " more";
  return missing.empty() ? missing
                         : "the inventory lacks `mgmt` or `storage`, a host's addresses on the two "
                           "networks, for " + missing;
}

// A ring of nobody yet.
std::string empty_ring(const std::string& cluster, const std::string& domain) {
  std::string text = "totem {\n    version: 2\n    cluster_name: " + cluster + "-" + domain +
                     "\n    transport: knet\n    crypto_cipher: aes256\n    crypto_hash: sha256\n"
                     "    token: " + std::to_string(kDomainTimes.token.count()) +
                     "\n    token_coefficient: " +
                     std::to_string(kDomainTimes.coefficient.count()) + "\n";
  for (const int link : {0, 1})
    text += "    interface {\n        linknumber: " + std::to_string(link) +
            "\n        knet_ping_interval: " + std::to_string(kPingIntervalMs) +
            "\n        knet_ping_timeout: " + std::to_string(kPingTimeoutMs) + "\n    }\n";
  return text + "}\n\nnodelist {\n}\n\nquorum {\n    provider: corosync_votequorum\n}\n\n"
                "logging {\n    to_syslog: yes\n}\n";
}

// The text with what `config` lacks of the site, under the next ids.
std::string with_tables(std::string text, const Site& site, const std::vector<Domain>& domains,
                        const Config& config) {
  const auto original = text;
  if (!text.empty() && text.back() != '\n') text += '\n';
  unsigned domain_id = config.domains.empty() ? 0 : config.domains.back().id.value;  // the highest
  unsigned host_id = config.hosts.empty() ? 0 : config.hosts.back().id.value;
  const auto known = [&](const std::string& name) {
    return std::any_of(config.domains.begin(), config.domains.end(),
                       [&](const DomainConfig& one) { return one.name == name; });
  };
  // Earlier releases refuse a guardian beside this line.
  const auto volume = check_config(text).config.volume;
  const bool guarded = !(volume.outage_given && volume.ride_out);
  for (const auto& domain : domains) {
    if (known(domain.name)) continue;
    text += "\n[[domain]]\nname = " + quoted(domain.name) +
            "\nid = " + std::to_string(++domain_id) + "\n";
    if (guarded && !domain.guardians.empty())
      text += "guardian = " + quoted(domains[domain.guardians.front()].name) + "\n";
  }
  for (const auto& domain : domains)
    for (const auto at : domain.hosts)
      if (config.find_host(site.hosts[at].name) == nullptr)
        text += host_table(site.hosts[at], domain.name, ++host_id);
  return input::with_line_ends_of(original, std::move(text));
}

// Every domain's ring as `config` has it, from what there is already.
Result<Files> with_rings(std::string text, const Config& config, const Config& before,
                         const Files& rings) {
  Files files{{"wardom.toml", std::move(text)}};
  for (const auto& domain : config.domains) {
    const auto name = ring_file(domain.name);
    std::string ring = empty_ring(config.cluster.name, domain.name);
    if (before.find_domain(domain.id) != nullptr) {
      auto old = ring_in(rings, domain.name);
      if (!old) return old.error();
      ring = std::move(old).value();
    }
    for (const auto* host : config.members(domain.id)) {
      if (before.find_host(host->id) != nullptr) continue;
      auto grown = with_host(ring, *host, config);
      if (!grown) return failure(name + ": " + grown.error().message);
      ring = std::move(grown).value();
    }
    files.push_back({name, std::move(ring)});
  }
  return files;
}

}  // namespace

std::string ring_file(const std::string& domain) { return domain + "/corosync.conf"; }

Result<std::string> ring_in(const Files& files, const std::string& domain) {
  const auto name = ring_file(domain);
  for (const auto& file : files)
    if (file.name == name) return file.text;
  return failure(name + " is missing; put the one of that domain's hosts there");
}

Result<Files> new_files(const Site& site, const std::vector<Domain>& domains,
                        const std::string& base, const std::string& base_name) {
  if (auto fault = fault_of_addresses(site, {}); !fault.empty()) return failure(std::move(fault));
  auto text = with_tables(base, site, domains, {});
  const auto config = parse_config(text, base_name);
  if (!config) return failure(config.error().message);
  if (config.value().hosts.size() != site.hosts.size())
    return failure(base_name +
                   ": has hosts of its own; take its [[domain]] and [[host]] tables out");
  return with_rings(std::move(text), config.value(), {}, {});
}

Result<Files> grown_files(const Site& site, const std::vector<Domain>& domains,
                          const Present& before, const std::string& before_name) {
  if (auto fault = fault_of_addresses(site, before.config); !fault.empty())
    return failure(std::move(fault));
  auto text = with_tables(before.files.front().text, site, domains, before.config);
  const auto grown = parse_config(text, before_name);
  if (!grown) return failure(grown.error().message);
  return with_rings(std::move(text), grown.value(), before.config, before.files);
}

}  // namespace wardom::split
