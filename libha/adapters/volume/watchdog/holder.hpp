// Which other program has a watchdog device open, and how to get it back. For messages only.
#pragma once

#include <optional>
#include <string>

namespace wardom::watchdog {

struct Holder {
  std::string who;  // "is held by sbd (pid 812)"
  std::string remedy;
  std::string program{};  // "sbd"
};

// Goes by the open files in /proc. The keeper's unit may not read those of other services, so
// failing that it goes by the names of running programs and by systemd's configuration, and says
// "probably". Opens no device. `root` stands for /.
std::optional<Holder> find_holder(const std::string& device, const std::string& root = "");

}  // namespace wardom::watchdog
