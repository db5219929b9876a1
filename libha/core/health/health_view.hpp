// The health of a domain in words, from the records on the volume. Any host can tell.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "libha/core/model/board.hpp"
#include "libha/core/model/health_records.hpp"

namespace wardom::core {

// Until a new decider has ruled, the last one's ruling holds.
const HealthRuling& standing_ruling(const Board& board);

// The host is to get no guest that need not move. What it reports counts before the decider has
// ruled on it, and whatever brakes the ruling.
bool is_ill(const Board& board, HostId host);

// `mode` and `own`: of the host `self`, which knows its record before the volume shows it.
DomainHealth view_health(const Board& board, HostId self, HealthMode mode,
                         const std::optional<HealthRecord>& own,
                         const std::function<bool(HostId)>& is_heard);

// What is done about the host from now on, or would be, as the rest of a sentence that begins with
// its name; empty: nothing has changed that is worth telling.
std::string ruling_news(const Board& board, HostId host, const HealthRecord& record,
                        const HealthRuling& before, const HealthRuling& now);

}  // namespace wardom::core
