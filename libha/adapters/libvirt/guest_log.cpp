#include "libha/adapters/libvirt/guest_log.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

namespace wardom::libvirt {
namespace {

std::string log_tail(const std::string& guest_name) {
  constexpr std::streamoff kTailBytes = 16384;
  std::ifstream log(std::string(kGuestLogDir) + "/" + guest_name + ".log", std::ios::ate);
  log.seekg(std::max<std::streamoff>(log.tellg() - kTailBytes, 0));
  std::ostringstream tail;
  tail << log.rdbuf();
  return tail.str();
}

}  // namespace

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
  return log_ends_with_migration(log_tail(guest_name));
}

std::string last_migration_in(std::string_view tail) {
  const auto end = tail.rfind(": initiating migration\n");
  if (end == std::string_view::npos) return {};
  tail = tail.substr(0, end);
  return std::string(tail.substr(tail.rfind('\n') + 1));
}

void note_own_migration(const std::string& marker_dir, const GuestId& guest,
                        const std::string& guest_name) {
  if (!marker_dir.empty())
    std::ofstream(marker_dir + "/sent-" + to_uuid(guest))
        << guest_name + "\n" + last_migration_in(log_tail(guest_name));
}

OwnMigration read_own_migration(const std::string& marker_dir, const GuestId& guest) {
  std::ifstream marker(marker_dir + "/sent-" + to_uuid(guest));
  std::string name;
  std::string own;
  if (!std::getline(marker, name) || !std::getline(marker, own)) return {};
  const auto tail = log_tail(name);
  if (own != last_migration_in(tail)) return {};
  return {true, log_ends_with_migration(tail)};
}

}  // namespace wardom::libvirt
