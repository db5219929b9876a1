// The mounts of this process, from the text of /proc/self/mountinfo (proc(5)), which never waits
// for a file system as statfs(2) does. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace wardom::proc {

struct Mount {
  int id{-1};
  int parent{-1};
  std::string root;  // the part of the file system that is mounted
  std::string point;
  std::string type;
  std::string source;
  std::string options;  // of the mount and of the file system, each between commas

  bool has_option(std::string_view option) const;
  // The VALUE of NAME=VALUE; empty: there is none.
  std::string option(std::string_view name) const;
  // A network or cluster file system, which other hosts can have too. Never the host's root.
  bool is_shared() const;
  // Reached over the network, so that a write can arrive long after it was sent.
  bool is_network() const;
  // "nfs3" or "nfs4" where the server keeps the locks of a dead client; else empty.
  std::string lock_keeper() const;
  // systemd has put it over /dev or /tmp for this service: the host has other things there.
  bool is_private() const;
};

class Mounts {
 public:
  explicit Mounts(std::string_view mountinfo);
  // The mount that holds `path`, which is absolute and has no symbolic link or dots.
  Mount of(std::string_view path) const;
  const std::vector<Mount>& all() const { return mounts_; }

 private:
  std::vector<Mount> mounts_;
};

// Undoes the octal escapes of the kernel's tables: "\040" is a space.
std::string unescaped(std::string_view field);

}  // namespace wardom::proc
