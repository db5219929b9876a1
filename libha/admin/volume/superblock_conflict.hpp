// Superblocks of which no two agree: what each leads to, and making all state what the operator
// chooses. No cell is written.
//
// The superblocks of one volume are written one after the other, with growing sequences, so the
// newest states what was done last. Hosts may have followed it, and an older one would undo that
// under them. Of two volumes, one was formatted over the other: the one that hosts write to is
// valid, and if they write to neither, the operator decides.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/volume/audit_log.hpp"
#include "libha/admin/volume/outcome.hpp"

namespace wardom::volume_admin {

class SuperblockConflict {
 public:
  // The cells that belong to the volume that a superblock describes.
  struct Contents {
    std::size_t cells{0};
    std::set<std::string> hosts;  // names, printable
    bool live{false};             // a slot moves
  };

  // nullopt: the superblocks do not contradict each other. Otherwise it watches the slots for some
  // seconds. Writes nothing.
  static Outcome<std::optional<SuperblockConflict>> examine(const std::string& path,
                                                            const Progress& progress);

  const disk::SuperblockCopies& copies() const { return copies_; }
  // nullptr: the copy is not intact, or its volume is larger than the device.
  const Contents* contents(std::size_t copy) const;

  // Makes all copies state what `chosen` does, unless hosts may depend on another one. `before`
  // describes the copies in the audit entry, which is returned.
  Outcome<RepairEntry> resolve(std::size_t chosen, std::vector<boost::json::object> before,
                               const AuditLog& audit, const Progress& progress) const;

 private:
  SuperblockConflict(std::string path, std::shared_ptr<disk::BlockIo> io,
                     disk::SuperblockCopies copies);
  void survey_volumes(const Progress& progress);
  Result<void> check_choice(std::size_t chosen) const;

  std::string path_;
  std::shared_ptr<disk::BlockIo> io_;
  disk::SuperblockCopies copies_;
  // By uuid: copies with different lease times lead to the same cells.
  std::map<Bits128, Contents> volumes_;
};

}  // namespace wardom::volume_admin
