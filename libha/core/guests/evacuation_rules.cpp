#include "libha/core/guests/evacuation_rules.hpp"

#include <algorithm>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/maintenance_rules.hpp"
#include "libha/core/health/health_view.hpp"

namespace wardom::core {
namespace {

// The one for which a guest has left `home`; nullptr: that host records it no more.
const HealthEvacuation* find_health_evacuation(const Board& board, const OwnTable& table,
                                               const Home& home) {
  if (home.host == kNoHost) return nullptr;
  const auto& record =
      home.host == table.self() ? table.content().health : board.table(home.host).record.health;
  if (!record || record->mode == HealthMode::off ||
      record->evacuation.phase == EvacuationPhase::none)
    return nullptr;
  return record->evacuation.since == home.since ? &record->evacuation : nullptr;
}

// nullptr: this host's health is no reason for the guest to leave.
const HealthEvacuation* leaves_for_health(const OwnTable& table, const GuestEntry& own) {
  const auto& record = table.content().health;
  const bool leaves = record && (record->evacuation.phase == EvacuationPhase::leaving ||
                                 record->evacuation.shedding == own.guest);
  return leaves ? &record->evacuation : nullptr;
}

bool is_called_home(const OwnTable& table, const Home& home) {
  const auto& board = table.board();
  const auto* evacuation = find_health_evacuation(board, table, home);
  if (evacuation == nullptr || evacuation->phase != EvacuationPhase::returning) return false;
  const auto& ruling = standing_ruling(board);
  return home.host != table.self() && ruling.in_force && ruling.find(home.host) == nullptr &&
         board.verdict_on(home.host, board.table(home.host).writer) == nullptr;
}

}  // namespace

std::optional<EvacuationMove> evacuation_move(const OwnTable& table, const GuestEntry& own) {
  const auto planned = maintenance_move(table.board(), table, own);
  if (planned && planned->to == kNoHost)
    return EvacuationMove{MigrationCause::maintenance, kNoHost, planned->restart};
  if (leaves_for_health(table, own) != nullptr) return EvacuationMove{MigrationCause::health};
  if (table.lost_network(own) != nullptr && !own.pinned && !disarmed_or_undecided(table.board()))
    return EvacuationMove{MigrationCause::network};
  if (planned &&
      standing_ruling(table.board()).state_in_force(planned->to) != HealthState::evacuating)
    return EvacuationMove{MigrationCause::maintenance, planned->to};
  if (is_called_home(table, own.home)) return EvacuationMove{MigrationCause::health, own.home.host};
  return std::nullopt;
}

std::string evacuation_over_text(MigrationCause cause) {
  if (cause == MigrationCause::network) return "its network is no reason to leave any more";
  return cause == MigrationCause::health ? "no host's health calls for it any more"
                                         : "the maintenance is over";
}

bool stays_away(const Board& board, const OwnTable& table, const Home& home) {
  if (const auto* maintenance = find_maintenance(board, table, home)) return maintenance->on;
  const auto* evacuation = find_health_evacuation(board, table, home);
  return evacuation != nullptr && evacuation->phase != EvacuationPhase::returning;
}

bool any_guest_away(const OwnTable& table, const Home& home) {
  return std::ranges::any_of(table.board().guests(), [&](const auto& one) {
    const auto* newest = one.second.newest();
    if (newest == nullptr || newest->entry->wanted != Wanted::running ||
        newest->entry->manager != Manager::wardom || newest->entry->home != home)
      return false;
    const auto* own = table.find_held(one.first);
    return own == nullptr || own->parting || own->hand_over.has_value();
  });
}

void record_home(const Board& board, const OwnTable& table, GuestEntry& own) {
  const bool visits = own.home.host != table.self();
  if (visits && (stays_away(board, table, own.home) ||
                 find_health_evacuation(board, table, own.home) != nullptr))
    return;
  if (const auto& maintenance = table.content().maintenance; maintenance && maintenance->on)
    own.home = {table.self(), maintenance->since};
  else if (const auto* evacuation = leaves_for_health(table, own);
           evacuation != nullptr &&
           !(visits && find_maintenance(board, table, own.home) != nullptr))
    own.home = {table.self(), evacuation->since};
}

}  // namespace wardom::core
