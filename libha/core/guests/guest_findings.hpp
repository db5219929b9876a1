// What has put a guest's data in doubt on a host. It stays in that host's table until a person
// clears it, so every host's `status` shows it. Keeps no state.
#pragma once

#include <string>
#include <vector>

#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// Takes the place of an earlier one of that kind about that guest.
void record_finding(OwnTable& table, GuestFinding finding);
void add_finding_problems(const Board& board, std::vector<Problem>& list);

}  // namespace wardom::core
