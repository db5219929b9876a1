// A volume that goes back to a snapshot, and what keepers and operator do about it
// (agents/keeper/rollback_guard.hpp, `wardomctl volume restore`).
#pragma once

#include <map>
#include <vector>

#include "libha/adapters/volume/disk/lost_write.hpp"
#include "test/sim/volume.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

class Rollbacks {
 public:
  explicit Rollbacks(Domain& domain) : domain_(domain) {}

  // The fault: a snapshot now, and back to it after `later`. An operator restores some time after.
  void strike(Duration later);

  // The keeper's part.
  disk::WriteMark mark(const Host& host, const Cell& cell);
  void on_written(const Host& host, const Cell& cell, const Twin& written);
  void screen(const Host& host, port::CellRead& read, const disk::WriteMark& known);
  void mend(Host& host);

 private:
  struct Copies {
    std::uint64_t boot{0};
    std::map<Cell, Twin> cells;
  };
  std::map<Cell, Twin>& copies_of(const Host& host);
  bool is_lost(const Cell& cell, const Twin& copy);
  void restore();

  Domain& domain_;
  std::map<std::size_t, Copies> copies_;  // by the host's index
};

}  // namespace wardom::sim
