#include "test/sim/rollback.hpp"

#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kOperatorComesAfter = ms(8000);

std::vector<Cell> records_of(const Host& host) {
  return {{Region::ballot, host.ballot_base + host.id.value},
          {Region::decision, host.id.value},
          {Region::table, host.id.value}};
}

}  // namespace

void Rollbacks::strike(Duration later) {
  std::map<Cell, CellState> snapshot;
  for (const auto& host : domain_.hosts) {
    auto cells = records_of(*host);
    cells.push_back({Region::slot, host->id.value});
    for (const auto& cell : cells) snapshot[cell] = domain_.store.cell(cell);
  }
  domain_.clock.in(later, [this, snapshot = std::move(snapshot)] {
    domain_.trace("the volume is rolled back");
    ++domain_.marks["volume rolled back"];
    for (const auto& [cell, state] : snapshot) domain_.store.change(cell) = state;
    domain_.clock.in(kOperatorComesAfter, [this] { restore(); });
  });
}

std::map<Cell, Twin>& Rollbacks::copies_of(const Host& host) {
  auto& copies = copies_[host.index];
  if (copies.boot != host.life || domain_.options.planted == Planted::rollback_believed)
    copies = {host.life, {}};
  return copies.cells;
}

disk::WriteMark Rollbacks::mark(const Host& host, const Cell& cell) {
  const auto& copies = copies_of(host);
  const auto copy = copies.find(cell);
  if (copy == copies.end()) return {};
  return {copy->second.incarnation, copy->second.sequence};
}

void Rollbacks::on_written(const Host& host, const Cell& cell, const Twin& written) {
  if (written.sequence > mark(host, cell).sequence) copies_of(host)[cell] = written;
}

void Rollbacks::screen(const Host& host, port::CellRead& read, const disk::WriteMark& known) {
  const bool valid = read.status == port::CellStatus::valid;
  if (read.cell.region == Region::slot || (!valid && read.status != port::CellStatus::empty))
    return;
  if (!read.twin_damaged && disk::is_lost(known, {read.incarnation, read.sequence})) {
    ++domain_.marks["outdated cell withheld"];
    read.status = port::CellStatus::damaged;
    read.error = "the storage has lost its newest write";
  } else if (valid) {
    on_written(host, read.cell,
               {true, false, read.writer, read.incarnation, read.sequence, read.payload, read.level,
                read.speaks});
  }
}

bool Rollbacks::is_lost(const Cell& cell, const Twin& copy) {
  const auto found = domain_.store.read(cell);
  return !found.twin_damaged &&
         disk::is_lost({copy.incarnation, copy.sequence}, {found.incarnation, found.sequence});
}

// With one heartbeat in eight, as the keeper checks every T_F/2.
void Rollbacks::mend(Host& host) {
  if (!host.may_serve || host.beaten.value % 8 != 0) return;
  for (const auto& cell : records_of(host)) {
    const auto& writer = host.cares.at(cell.region).writer;
    const auto copy = copies_of(host)[cell];
    if (writer.awaited() || writer.quarantined() > 0 || !is_lost(cell, copy)) continue;
    ++domain_.marks["lost cell written again"];
    domain_.write_cell(host, cell.region, copy.payload, copy.level, [](bool, Sequence) {});
  }
}

// On every host in turn, for the hosts that are down.
void Rollbacks::restore() {
  for (const auto& host : domain_.hosts)
    for (const auto& [cell, copy] : copies_of(*host)) {
      if (!copy.written || domain_.hosts[copy.writer.value - 1U]->keeper_up) continue;
      if (cell.region != Region::slot && is_lost(cell, copy))
        domain_.store.change(cell).twins = {copy, copy};
    }
}

}  // namespace wardom::sim
