// The file of protected guests' UUIDs that the libvirt hook reads while wardomd is down.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom::daemon {

class ProtectedList {
 public:
  // `boot_marker`: an empty file that tells the hook that a complete list was written in this boot.
  // `shared_paths`: guests.shared_paths, by which the hook tells shared disks from local ones.
  ProtectedList(std::string path, std::string boot_marker,
                std::vector<std::string> shared_paths = {})
      : path_(std::move(path)),
        boot_marker_(std::move(boot_marker)),
        shared_paths_(std::move(shared_paths)) {}

  // Replaces the file as a whole, so that the hook never reads half a list. Unless the whole volume
  // is readable, `guests` may be incomplete, and the guests listed before stay on the list.
  // Returns a message for the log when a write fails, once until one succeeds again.
  [[nodiscard]] std::optional<std::string> write(const std::vector<GuestId>& guests,
                                                 bool volume_readable);

  // Whether the last write failed, or left an incomplete list that can be completed now.
  [[nodiscard]] bool needs_rewrite(bool volume_readable) const {
    return !complete_ && (unwritable_ || volume_readable);
  }

 private:
  std::string path_;
  std::string boot_marker_;
  std::vector<std::string> shared_paths_;
  bool complete_{true};
  bool unwritable_{false};
};

}  // namespace wardom::daemon
