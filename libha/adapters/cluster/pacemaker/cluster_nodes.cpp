#include "libha/adapters/cluster/pacemaker/cluster_nodes.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/cluster/pacemaker/controller.hpp"

namespace wardom::pacemaker {
namespace {

// The controller sleeps for a second or two while the membership changes, which is when it fences.
constexpr std::chrono::milliseconds kControllerTimeout{3000};

corosync_conf::NodeList listed_in(const std::string& file) {
  const auto text = corosync_conf::read_text(file);
  if (!text) return {};
  auto nodes = corosync_conf::node_list(text.value());
  return nodes ? std::move(nodes).value() : corosync_conf::NodeList{};
}

// Then a host's name means that host, whatever Pacemaker would answer.
bool have_host_names(const Config& config, const corosync_conf::NodeList& nodes) {
  return std::ranges::all_of(nodes, [&](const auto& node) {
    const auto* host = config.find_host(node.name);
    return host != nullptr && host->id.value == node.id;
  });
}

}  // namespace

NodeMap cluster_nodes(const Config& config, const HostConfig& self,
                      const std::string& corosync_conf_file) {
  auto nodes = listed_in(corosync_conf_file);
  if (corosync_conf_file == corosync_conf::kCorosyncConf && !have_host_names(config, nodes) &&
      NodeMap(config, self, nodes).usable()) {
    auto names = node_names(kControllerTimeout);
    // The file may be the domain's while corosync still runs a ring of its own, with other ids.
    if (names.size() < 2 || !names.contains(self.id.value)) names.clear();
    for (auto& node : nodes) {
      const auto named = names.find(node.id);
      if (named == names.end()) continue;
      // The file was changed and corosync not restarted: it does not say who Pacemaker's nodes are.
      const auto* host = config.find_host(named->second);
      if (node.name.empty() ? host != nullptr && host->id.value != node.id
                            : !same_name(node.name, named->second))
        return {config, self, {}};
      node.name = named->second;
    }
  }
  return {config, self, std::move(nodes)};
}

}  // namespace wardom::pacemaker
