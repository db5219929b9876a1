// Plans of balancing, and the migrations that carry one out.
#pragma once

#include <optional>

#include "agents/wardomd/migration_feature.hpp"
#include "libha/features/balance/balance_applier.hpp"
#include "libha/features/balance/balance_desk.hpp"

namespace wardom::daemon {

class BalanceFeature final : public Feature {
 public:
  // `migration` opens first.
  BalanceFeature(const Context& context, MigrationFeature& migration)
      : Feature(context), migration_(migration) {}

  void open(CommandHandlers& handlers) override {
    auto& migrations = migration_.migrations();
    handlers.add(desk_.emplace(context_.io, context_.sight, migrations.finder, migrations.tracker),
                 applier_.emplace(context_.sight, context_.io, serving(handlers, Socket::control)));
  }
  void every_second() override { desk_->every_second(); }
  void add_to(StatusContext& status) override { desk_->add_notes(status.problems); }

 private:
  MigrationFeature& migration_;
  std::optional<BalanceDesk> desk_;
  std::optional<BalanceApplier> applier_;
};

}  // namespace wardom::daemon
