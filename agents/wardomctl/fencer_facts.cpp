#include "agents/wardomctl/fencer_facts.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <iostream>
#include <string>

#include "agents/wardomctl/command.hpp"
#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/cluster/pacemaker/cluster_nodes.hpp"
#include "libha/adapters/cluster/pacemaker/fencer.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/config/config.hpp"

namespace wardom::ctl {
namespace {

constexpr std::chrono::seconds kFencerTimeout{2};

std::string fencing_text(const pacemaker::Fencing& fencing) {
  using State = pacemaker::Fencing::State;
  const auto asked = fencing.action + " of node " + fencing.target + ", requested by " +
                     fencing.client + " on " + fencing.origin;
  const auto by = fencing.executioner.empty() ? "" : " by " + fencing.executioner;
  if (fencing.state == State::pending) return asked + ": still pending";
  if (fencing.state == State::done)
    return asked + ": done" + by + ", says Pacemaker's fencer; that is evidence and no proof";
  return asked + ": failed" + (fencing.exit_reason.empty() ? "" : " (" + fencing.exit_reason + ")");
}

bool fencer_listens() {
  std::ifstream sockets("/proc/net/unix");
  for (std::string line; std::getline(sockets, line);)
    if (line.find("@stonith-ng") != std::string::npos) return true;
  return false;
}

void insert_by_time(boost::json::array& chain, std::int64_t at_ms, const std::string& what) {
  auto* const later = std::ranges::find_if(chain, [&](const boost::json::value& fact) {
    const auto* time = fact.is_object() ? fact.get_object().if_contains("at_ms") : nullptr;
    return time != nullptr && time->is_int64() && time->get_int64() > at_ms;
  });
  chain.insert(later, boost::json::object{{"at_ms", at_ms}, {"source", "fencer"}, {"what", what}});
}

}  // namespace

void add_fencer_facts(boost::json::value& why) {
  if (field_text(why, "kind") != "host" || field_list(why, "chain").empty()) return;
  if (doctor::is_user_of_host()) {
    if (fencer_listens())
      std::cerr << "wardomctl: what Pacemaker's fencer knows is left out: only root can ask it\n";
    return;
  }
  const auto history = pacemaker::fencing_history(kFencerTimeout);
  if (history.empty()) return;
  const auto config = load_config(kDefaultConfigFile);
  const auto* self = config ? own_host(config.value(), own_name()) : nullptr;
  if (self == nullptr) return;
  const auto nodes = pacemaker::cluster_nodes(config.value(), *self, corosync_conf::kCorosyncConf);
  const auto now = std::chrono::floor<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  for (const auto& fencing : history) {
    const auto host = nodes.host_of(fencing.target);
    if (!host || host.value()->name != field_text(why, "about")) continue;
    insert_by_time(why.get_object().at("chain").get_array(),
                   fencing.completed_ms != 0 ? fencing.completed_ms : now.count(),
                   fencing_text(fencing));
  }
}

}  // namespace wardom::ctl
