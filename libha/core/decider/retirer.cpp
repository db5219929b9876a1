#include "libha/core/decider/retirer.hpp"

#include <algorithm>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/detect/outage.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

Retirement without_records(const Board& board, HostId host) {
  return {host, board.lock().version, board.lock().version, board.table(host).writer.number};
}

}  // namespace

std::optional<Retirement> due_retirement(const Evidence& evidence, const Board& board,
                                         HostId host) {
  const auto& known = board.retirements();
  if (board.level() < kFourthLevel ||
      (known.size() + kMaxProposers > kMaxRetirements && !known.contains(host)))
    return std::nullopt;
  if (!board.has_last_word(host)) return without_records(board, host);
  if (!former_member_is_gone(evidence, board, host)) return std::nullopt;
  for (const auto& entry : board.table(host).record.guests)
    if (is_active(entry.phase) && board.verdict_on(host, entry.holder) == nullptr)
      return std::nullopt;
  const auto earlier = known.contains(host) ? known.at(host) : Retirement{};
  return Retirement{host, board.lock().version, earlier.void_below, earlier.void_boot};
}

bool Retirer::has_work() const {
  return board_.proposers().size() > board_.members().size() ||
         (!board_.archives().empty() && scanned_ != board_.revision());
}

void Retirer::tick(Turn& turn) {
  if (cell_.wanted().level < kFourthLevel || cell_.wanted().version != board_.lock().version)
    return;
  for (const HostId host : board_.proposers())
    if (!evidence_.has(host) && !assignments_.any_to(host))
      if (const auto due = due_retirement(evidence_, board_, host)) record(*due, turn);
  scanned_ = board_.revision();
  for (const HostId host : board_.archives())
    if (!evidence_.has(host) && !board_.in_directory(host) && !board_.has_last_word(host))
      record(without_records(board_, host), turn);
}

void Retirer::record(const Retirement& retirement, Turn& turn) {
  if (std::ranges::contains(cell_.wanted().retirements, retirement)) return;
  auto& all = cell_.change().retirements;
  std::erase_if(all, [&](const Retirement& one) { return one.host == retirement.host; });
  all.push_back(retirement);
  turn.note(host_note(Severity::notice, "decider", retirement.host,
                      retirement.keeps_records()
                          ? "has retired; its table still has the last record of some guests"
                          : "has retired, and its records count no more"));
}

}  // namespace wardom::core
