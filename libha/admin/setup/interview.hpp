// From the flags, the hosts' facts and the person's answers to the state that setup is to reach.
// Asks the hosts only for what changes nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/dialogue.hpp"
#include "libha/admin/setup/hosts.hpp"

namespace wardom::setup {

struct Goal {
  std::string config_text{};   // a good wardom.toml
  FileContents given_files{};  // the BMCs' password and CA, where they were given
  VolumeView volume{};         // as it is
  std::string volume_uuid{};   // as it is to be
  std::uint32_t l_late_ms{0};
  bool pacemaker{false};
  bool overwrite{false};
  std::vector<std::string> notes{};  // about answers that are taken, and may be wrong
};

// A wardom.toml that hosts have already is the answer to all but Pacemaker, unless --overwrite
// is given and Wardom runs nowhere.
// `fresh_uuid`: for a volume that has none yet.
Outcome<Goal> interview(const Options& options, const Cluster& cluster, Hosts& hosts,
                        const Dialogue& dialogue, const std::string& fresh_uuid);

}  // namespace wardom::setup
