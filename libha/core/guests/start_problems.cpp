#include "libha/core/guests/start_problems.hpp"

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/start_watch.hpp"

namespace wardom::core {
namespace {

void add_disk_conflicts(const Board& board, const Evidence& evidence, std::vector<Problem>& list) {
  for (const HostId host : board.proposers()) {
    const auto* known = evidence.find(host);
    if (known == nullptr || board.verdict_on(host, known->incarnation()) != nullptr) continue;
    for (const auto& item : board.table(host).record.missing)
      if (item.starts_with(kDiskConflict))
        list.push_back({"disk-has-two-writers"_problem,
                        about(host),
                        {{"conflict", item.substr(kDiskConflict.size())}}});
  }
}

}  // namespace

void add_start_problems(const Board& board, const Evidence& evidence, std::vector<Problem>& list) {
  for (const auto& [guest, facts] : board.guests())
    for (const auto& claim : facts.claims) {
      const auto& entry = *claim.entry;
      if (entry.phase != GuestPhase::claimed || entry.reason.empty() || !board.has(claim.host) ||
          holder_is_dead(board, claim))
        continue;
      list.push_back({is_image_lock_reason(entry.reason) ? "guest-start-delayed/image-lock"_problem
                                                         : "guest-start-delayed"_problem,
                      about(claim.host),
                      {{"name", entry.name}, {"reason", Phrase{entry.reason}}}});
    }
  add_disk_conflicts(board, evidence, list);
}

}  // namespace wardom::core
