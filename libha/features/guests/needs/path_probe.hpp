// Looks at paths that may be on storage that hangs. A look blocks for Site::timeout at most; while
// one hangs in a mount, every further look at that mount, by any thread, fails at once.
#pragma once

#include <memory>
#include <string>

#include "libha/base/proc/mounts.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::needs {

enum class Presence {
  present,
  absent,
  unknown,    // this process may not look there, or has a private /dev or /tmp
  no_answer,  // its file system hangs or fails
};

struct PathFacts {
  Presence presence{Presence::unknown};
  std::string resolved;  // without symbolic links, as far as it exists
  proc::Mount mount;     // that holds it, or would
  std::string head;      // its first bytes, if they were asked for and can be read

  bool is_missing() const {
    return presence == Presence::absent || presence == Presence::no_answer;
  }
};

class PathProbe {
 public:
  // Reads the mount table, so make one for each round of looks. `site` must outlive it.
  explicit PathProbe(const Site& site);

  PathFacts look(const std::string& path, std::size_t head_bytes = 0);

  // At or below guests.shared_paths, and no symbolic link leads out of those.
  bool is_declared(const std::string& path, const PathFacts& facts);
  // Declared, and on something that is mounted at or below the declared folder.
  bool is_declared_mount(const std::string& path, const PathFacts& facts);
  // This host serves it to the others by NFS.
  bool is_exported(const PathFacts& facts) const;

 private:
  void read_mounts();
  const std::vector<std::string>& resolved_shared_paths();

  const Site& site_;
  std::shared_ptr<const proc::Mounts> mounts_;
  std::vector<std::string> resolved_shared_paths_;
};

}  // namespace wardom::needs
