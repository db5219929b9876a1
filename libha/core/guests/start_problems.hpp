// What `status` says about starts and shared disks. It follows from the hosts' tables alone, so
// every host says the same. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// Begins an item of HostTable::missing that is no need, but a sentence about a running guest of
// that host which writes a protected guest's disk.
inline constexpr std::string_view kDiskConflict = "conflict:";

void add_start_problems(const Board& board, const Evidence& evidence, std::vector<Problem>& list);

}  // namespace wardom::core
