// Corosync's nodelist, from corosync.conf or from the running daemon.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace wardom::corosync_conf {

struct ListedNode {
  std::uint32_t id{0};                 // 0: the list gives none
  std::string name;                    // empty: the list gives none
  std::vector<std::string> addresses;  // of its links: IP addresses or host names

  // Takes one of the node's keys, such as "nodeid" or "ring1_addr", and ignores unknown ones.
  void set(const std::string& key, const std::string& value);
};

using NodeList = std::vector<ListedNode>;

}  // namespace wardom::corosync_conf
