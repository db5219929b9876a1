#include "test/bench/balance/rule.hpp"

namespace wardom::replay {

double migration_seconds(const SeenGuest& guest) {
  const core::MigrationSize size{guest.memory_mib << 20U,
                                 static_cast<std::uint64_t>(guest.resident_mib) << 20U};
  const auto estimate =
      core::estimate_migration(size, kPace, core::MigrationMode::automatic, {}, {});
  return std::chrono::duration<double>(estimate.time.value()).count();  // nothing is dirtied
}

}  // namespace wardom::replay
