// The pace of each link for the estimate, by the best that is known of it. What migrations have
// shown is kept in a file. On the loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "libha/core/migration/link_history.hpp"
#include "libha/features/context.hpp"
#include "libha/features/migration/migration_plan.hpp"

namespace wardom::daemon {

struct KnownPace : core::MigrationPace {
  RateSource source{RateSource::assumed};
};

class LinkPaces {
 public:
  // A file that is missing or damaged says nothing.
  explicit LinkPaces(std::string file);

  // `probed`: bytes a second, by preflight::probe_link_rate.
  KnownPace of(const Sight& sight, Link link, std::optional<std::uint64_t> probed) const;

  // Where it has learned something: the work that writes the file, for any thread.
  std::function<void()> on_event(const core::MigrationEvent& event, Instant now);
  std::function<void()> on_progress(const core::MigrationProgress& progress);

 private:
  std::function<void()> saving() const;

  std::string file_;
  core::LinkHistory history_;
};

}  // namespace wardom::daemon
