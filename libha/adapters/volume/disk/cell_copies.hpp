// Copies of the newest cells that this host has written or read, in its run directory. They outlive
// a keeper, and let it and `wardomctl volume restore` put back what the storage has lost
// (docs/internals/decisions/0040). One file a cell, in the volume's own extent format. One thread.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "libha/adapters/volume/disk/block_io.hpp"
#include "libha/adapters/volume/disk/lost_write.hpp"
#include "libha/core/base/result.hpp"
#include "libha/wire/keeper_protocol.hpp"

namespace wardom::disk {

class CellCopies {
 public:
  // Reads what is there. A file that is not whole counts as missing.
  explicit CellCopies(const std::string& run_dir);

  // Of the volume that the copies are of; nullopt: there are none.
  const std::optional<Geometry>& geometry() const { return geometry_; }
  // Where the keeper has last opened it; empty: not known.
  const std::string& place() const { return place_; }
  // This volume is in use from now on. Copies of another one, or of another layout, are removed.
  Result<void> use(const Geometry& geometry, const std::string& place);

  const std::map<Cell, WriteMark>& marks() const { return marks_; }
  WriteMark mark(const Cell& cell) const;
  // A valid cell, after use(). Error: the file cannot be written; the mark counts all the same.
  Result<void> keep(const wire::CellView& view);
  // nullopt: there is no whole copy of the write that mark() names.
  std::optional<wire::Extent> load(const Cell& cell) const;

 private:
  std::string path_of(const Cell& cell) const;
  std::optional<wire::Extent> read(const Cell& cell) const;

  std::string folder_;
  std::string place_;
  std::optional<Geometry> geometry_;
  std::map<Cell, WriteMark> marks_;
};

// What a read has shown is older than `known`. Not where an extent is damaged: the newer write may
// stand there.
bool is_lost(const WriteMark& known, const wire::CellView& found);

// All superblocks can be read, and none is a whole one. Blocks.
bool is_wiped(BlockIo& io);

}  // namespace wardom::disk
