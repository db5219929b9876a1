// What follows for a guest from the maintenance records in the hosts' tables.
#pragma once

#include <optional>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

struct MaintenanceMove {
  HostId to;            // kNoHost: wherever there is room
  bool restart{false};  // it may be shut down and started there if it cannot migrate
};

// The maintenance for which a guest has left `home`; nullptr: that host records it no more.
const Maintenance* find_maintenance(const Board& board, const OwnTable& table, const Home& home);

// Where a guest has to go: away from this host in maintenance, or back to its home after one.
// nullopt: it stays.
std::optional<MaintenanceMove> maintenance_move(const Board& board, const OwnTable& table,
                                                const GuestEntry& own);

}  // namespace wardom::core
