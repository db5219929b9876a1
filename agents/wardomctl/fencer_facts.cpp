#include "agents/wardomctl/fencer_facts.hpp"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iostream>
#include <string>

#include "agents/wardomctl/partial.hpp"
#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/cluster/pacemaker/cluster_nodes.hpp"
#include "libha/adapters/cluster/pacemaker/fencer.hpp"
#include "libha/admin/doctor/permissions.hpp"
#include "libha/api/timeline.hpp"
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
    if (line.contains("@stonith-ng")) return true;
  return false;
}

void insert_by_time(boost::json::array& chain, WallTime at, const std::string& what) {
  auto* const later = std::ranges::find_if(
      chain, [&](Partial<api::WhyFact> fact) { return fact[&api::WhyFact::at_ms].value() > at; });
  chain.insert(later, mapping::write(api::WhyFact{.at_ms = at, .source = "fencer", .what = what}));
}

}  // namespace

void add_fencer_facts(boost::json::value& why) {
  const Partial<api::Why> reply(why);
  if (!reply[&api::Why::kind].is(api::WhyKind::host) || reply[&api::Why::chain].items().empty())
    return;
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
    if (!host || !reply[&api::Why::about].is(host.value()->name)) continue;
    insert_by_time(why.at(mapping::key_of(&api::Why::chain)).get_array(),
                   WallTime{fencing.completed_ms != 0 ? fencing.completed_ms : now.count()},
                   fencing_text(fencing));
  }
}

}  // namespace wardom::ctl
