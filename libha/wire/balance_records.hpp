// Balancing on the ring and on the volume: demands, advice, and the moves of rounds. Level 2.
#pragma once

#include <vector>

#include "libha/core/model/balance_records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

// What exceeds a limit is cut: balancing must never keep a table or a decision from being written.
void write_host_demand(Writer& out, const core::HostDemand& demand);
core::HostDemand read_host_demand(Reader& in);

void write_balance_advice(Writer& out, const core::BalanceAdvice& advice);
core::BalanceAdvice read_balance_advice(Reader& in);

void write_recorded_moves(Writer& out, const std::vector<core::RecordedMove>& moves);
std::vector<core::RecordedMove> read_recorded_moves(Reader& in);

void write_abandoned_moves(Writer& out, const std::vector<core::AbandonedMove>& moves);
std::vector<core::AbandonedMove> read_abandoned_moves(Reader& in);

}  // namespace wardom::wire
