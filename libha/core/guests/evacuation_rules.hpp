// Which guests have to leave this host or go home, for a maintenance, for a host's health, or
// since their network is down here. Where several apply, the operator's maintenance goes first.
#pragma once

#include <optional>
#include <string>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

inline constexpr const char* kNoHostCanTakeIt = "no host can take it: ";

struct EvacuationMove {
  MigrationCause cause{MigrationCause::maintenance};
  HostId to{};          // kNoHost: wherever there is room
  bool restart{false};  // it may be shut down and started there; never for health
  friend bool operator==(const EvacuationMove&, const EvacuationMove&) = default;
};

// nullopt: the guest stays.
std::optional<EvacuationMove> evacuation_move(const OwnTable& table, const GuestEntry& own);

// Why a migration of this cause is no longer needed, when evacuation_move() no longer names it.
std::string evacuation_over_text(MigrationCause cause);

// The maintenance or the illness for which a guest has left `home` lasts.
bool stays_away(const Board& board, const OwnTable& table, const Home& home);

// A guest that is wanted running has left this host for `home`, or is leaving.
bool any_guest_away(const OwnTable& table, const Home& home);

// Makes this host the home of a guest that leaves it during its maintenance or for its health. A
// guest that came here from a host that it has to stay away from keeps that home; so does one
// that is yet to go home, unless both moves are for a maintenance.
void record_home(const Board& board, const OwnTable& table, GuestEntry& own);

}  // namespace wardom::core
