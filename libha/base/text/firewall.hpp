// What every remedy says where a firewall may be dropping Wardom's beats.
#pragma once

#include <cstdint>
#include <string>

namespace wardom {

// Where that is one cause of several. `port`: beats.port.
inline std::string check_beat_port_text(std::uint16_t port) {
  return "firewalls must let UDP port " + std::to_string(port) + " through";
}

// Where it is the likely cause.
inline std::string open_beat_port_text(std::uint16_t port) {
  const auto number = std::to_string(port);
  return "open UDP port " + number + " in every host's firewall, on both networks (firewalld: " +
         "`firewall-cmd --add-port=" + number + "/udp`, then again with `--permanent`)";
}

}  // namespace wardom
