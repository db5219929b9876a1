#include "libha/adapters/host/files/protected_list.hpp"

#include <set>
#include <sstream>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::daemon {

std::optional<std::string> ProtectedList::write(const std::vector<GuestId>& guests,
                                                bool volume_readable) {
  std::set<GuestId> listed(guests.begin(), guests.end());
  if (!volume_readable) {
    std::istringstream before(proc::read_file(path_).value_or(""));
    for (std::string line; std::getline(before, line);)
      if (const auto bits = parse_bits(line)) listed.insert(GuestId{*bits});
  }
  std::string list = std::string(kProtectedListLine) + "\n";
  for (const auto& guest : listed) list += to_uuid(guest) + "\n";
  for (const auto& path : shared_paths_) list += kSharedPathLine + path + "\n";
  const bool written =
      proc::replace_file(path_, list) && (!volume_readable || proc::replace_file(boot_marker_, ""));
  complete_ = written && volume_readable;
  const bool reported = std::exchange(unwritable_, !written);
  if (written || reported) return std::nullopt;
  return path_ + ": cannot be written; while wardomd is down the " +
         "libvirt hook knows protected guests only by the mark in their XML";
}

}  // namespace wardom::daemon
