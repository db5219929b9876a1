// A host's health record in its table, and the decider's ruling in its decision. Level 2.
#pragma once

#include <optional>

#include "libha/core/model/health_records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

// What exceeds a limit is cut: health must never keep a table or a decision from being written.
// For the same reason their encoders leave it out where it does not fit the extent.
void write_health_record(Writer& out, const std::optional<core::HealthRecord>& record);
std::optional<core::HealthRecord> read_health_record(Reader& in);

void write_health_ruling(Writer& out, const core::HealthRuling& ruling);
core::HealthRuling read_health_ruling(Reader& in);

}  // namespace wardom::wire
