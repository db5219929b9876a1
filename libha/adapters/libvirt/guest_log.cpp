#include "libha/adapters/libvirt/guest_log.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

namespace wardom::libvirt {

// libvirt's lines are "2026-01-31 12:00:00.000+0000: TEXT". QEMU's have a T for the space.
bool log_ends_with_migration(std::string_view tail) {
  constexpr std::string_view kExample = "2026-01-31 12:00:00.000+0000: ";
  constexpr auto kSpace = kExample.find(' ');
  bool migrated = false;
  std::istringstream lines{std::string(tail)};
  for (std::string line; std::getline(lines, line);) {
    if (line.size() <= kExample.size() || line[kSpace] != ' ') continue;
    const auto text = std::string_view(line).substr(kExample.size());
    if (text.starts_with("starting up") || text.starts_with("shutting down"))
      migrated = text == "shutting down, reason=migrated";
  }
  return migrated;
}

bool was_ended_by_migration(const std::string& guest_name) {
  constexpr std::streamoff kTailBytes = 16384;
  std::ifstream log(std::string(kGuestLogDir) + "/" + guest_name + ".log", std::ios::ate);
  log.seekg(std::max<std::streamoff>(log.tellg() - kTailBytes, 0));
  std::ostringstream tail;
  tail << log.rdbuf();
  return log_ends_with_migration(tail.str());
}

}  // namespace wardom::libvirt
