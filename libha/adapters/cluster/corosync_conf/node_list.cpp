#include "libha/adapters/cluster/corosync_conf/node_list.hpp"

#include <cstdlib>

namespace wardom::corosync_conf {

void ListedNode::set(const std::string& key, const std::string& value) {
  constexpr int kDecimal = 10;
  if (key == "nodeid")
    id = static_cast<std::uint32_t>(std::strtoul(value.c_str(), nullptr, kDecimal));
  else if (key == "name")
    name = value;
  else if (key.starts_with("ring") && key.ends_with("_addr"))
    addresses.push_back(value);
}

}  // namespace wardom::corosync_conf
