// Which guests may migrate to another domain (decision 0094). The source and its decider both ask.
#pragma once

#include <optional>
#include <string>

#include "libha/core/model/board.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

// Empty: it may.
std::string why_stays_in_domain(const GuestEntry& guest, const MigrationSpec& spec, Level level);
// The domain from which the guest came, if that has to record its arrival here before it leaves
// for domain `to`.
std::optional<DomainId> unsettled_origin(const Decision& decision, GuestId guest, DomainId to);

}  // namespace wardom::core
