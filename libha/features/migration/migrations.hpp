// The parts of wardomd that take, follow and show live migrations, put together.
#pragma once

#include <filesystem>
#include <utility>

#include "libha/features/migration/migration_desk.hpp"
#include "libha/features/migration/migration_finder.hpp"
#include "libha/features/migration/migration_tracker.hpp"
#include "libha/features/migration/migration_verifier.hpp"

namespace wardom::daemon {

struct Migrations {
  struct Hands {
    MigrationTracker::Tell tell;
    MigrationVerifier::Probe probe;
    MigrationDesk::Plan plan;
  };

  // `file`: of the records.
  Migrations(CoreRequests& core, Relay& relay, Hands hands, const std::filesystem::path& file)
      : sight([&core] { return core.sight(); }),
        verifier(sight, relay, std::move(hands.probe)),
        tracker(sight, relay, verifier, std::move(hands.tell), file),
        desk(core, tracker, std::move(hands.plan)),
        finder(sight, relay, tracker) {}
  Migrations(const Migrations&) = delete;  // the parts refer to each other

  // After each turn of the loop, and after the relay's tick.
  void tick() {
    verifier.tick();
    tracker.tick();
    desk.tick();
  }

  SightSource sight;
  MigrationVerifier verifier;
  MigrationTracker tracker;
  MigrationDesk desk;
  MigrationFinder finder;
};

}  // namespace wardom::daemon
