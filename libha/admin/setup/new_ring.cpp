#include "libha/admin/setup/new_ring.hpp"

#include <boost/json/value_from.hpp>
#include <cstddef>
#include <set>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/values.hpp"

namespace wardom::setup {

Result<std::string> new_corosync_conf(const Options& options) {
  const auto cluster = options.cluster.value_or("wardom");
  if (!is_name(cluster, false))
    return failure("--cluster: give 1 to 64 of a-z 0-9 -, with a letter or digit first");
  if (options.hosts.size() < 2) return failure("--host: give at least two hosts");
  std::string nodes;
  std::set<std::string> seen;
  for (std::size_t at = 0; at < options.hosts.size(); ++at) {
    const auto& given = options.hosts[at];
    const auto equals = given.find('=');
    const auto comma = given.find(',', equals);
    const auto name = given.substr(0, equals);
    const bool whole = comma != std::string::npos;
    const auto mgmt = canonical_address(whole ? given.substr(equals + 1, comma - equals - 1) : "");
    const auto storage = canonical_address(whole ? given.substr(comma + 1) : "");
    if (!is_name(name, true) || !mgmt || !storage)
      return failure("--host " + input::printable(given) + ": give its name and its IP addresses " +
                     "on both networks, as in n1=192.0.2.1,198.51.100.1");
    for (const auto& word : {name, *mgmt, *storage})
      if (!seen.insert(word).second) return failure("--host: " + word + " is given twice");
    nodes += "    node {\n        name: " + name + "\n        nodeid: " + std::to_string(at + 1) +
             "\n        ring0_addr: " + *mgmt + "\n        ring1_addr: " + *storage + "\n    }\n";
  }
  return "totem {\n    version: 2\n    cluster_name: " + cluster +
         "\n    transport: knet\n    crypto_cipher: aes256\n    crypto_hash: sha256\n}\n"
         "nodelist {\n" +
         nodes +
         "}\nquorum {\n    provider: corosync_votequorum\n}\nlogging {\n    to_syslog: yes\n}\n";
}

bool is_unconfigured(const std::string& corosync_conf) {
  const auto nodes = corosync_conf::ring_nodes(corosync_conf);
  return corosync_conf.empty() || (nodes && nodes.value().size() < 2);
}

Step adopt_ring(const Ring& ring, const std::vector<FileContents>& keys,
                const std::string& fresh_key, std::vector<Result<HostFacts>>& facts) {
  constexpr unsigned kPublic = 0644;
  constexpr unsigned kPrivate = 0400;
  // Of a run that has stopped.
  auto key = fresh_key;
  for (std::size_t at = 0; at < facts.size(); ++at)
    if (facts[at] && !is_unconfigured(facts[at].value().corosync_conf))
      key = keys[at].at(kRingKeyFile);
  Step step{"ring", std::string("Write ") + corosync_conf::kCorosyncConf + " and its key", {}};
  for (std::size_t at = 0; at < facts.size(); ++at) {
    if (!facts[at] || !is_unconfigured(facts[at].value().corosync_conf)) continue;
    auto& host = facts[at].value();
    const std::vector<FileChange> changes{
        {kRingKeyFile, FileKind::plain, kPrivate, keys[at].at(kRingKeyFile), key},
        {corosync_conf::kCorosyncConf, FileKind::plain, kPublic, host.corosync_conf, ring.text}};
    step.calls.push_back({at, "write", boost::json::value_from(changes)});
    host.corosync_conf = ring.text;
    host.corosync_fault.clear();
    if (host.corosync != CorosyncState::stopped) host.corosync = CorosyncState::outdated;
  }
  return step;
}

}  // namespace wardom::setup
