// Keeps other guests off the disks of protected ones: writes the list that the libvirt hook goes
// by, checks a guest before it is protected, and finds running guests that write such a disk.
//
// Called from the loop's thread. The disks themselves are looked at by a thread of its own.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/member/member.hpp"
#include "libha/features/guests/disks/guest_disks.hpp"

namespace wardom::daemon {

class DiskGuard {
 public:
  // `list_path`: guestdisks/disk_list.hpp. `status_dir`: where libvirt keeps running guests' XML.
  DiskGuard(std::string list_path, std::string status_dir);
  ~DiskGuard();
  DiskGuard(const DiskGuard&) = delete;
  DiskGuard& operator=(const DiskGuard&) = delete;

  // Brings the list up to date with the domain's guests, before it returns.
  void look(const core::Member& member);
  // Adds to what is known of Ceph clusters.
  void learn(const guestdisks::Clusters& clusters);
  // Items for HostTable::missing (core::kDiskConflict).
  std::vector<std::string> conflicts() const;
  // Items for HostTable::offers (need::kJuniorDisk).
  std::vector<std::string> offers() const;
  // Why the guest cannot be protected; nullopt: it can. `answer` is called from another thread, and
  // not after the destructor has returned.
  void check(const std::string& xml, std::function<void(std::optional<std::string>)> answer);
  // Empty: the list is written.
  std::string trouble() const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
  std::optional<std::uint64_t> revision_;  // of the board, where all of it could be read
  std::map<GuestId, std::pair<std::size_t, guestdisks::GuestDisks>> parsed_;  // by the XML's hash
};

}  // namespace wardom::daemon
