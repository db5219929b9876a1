// The target's part that gives up a claim. "Refused" says that no QEMU of the guest exists here,
// none will appear, and nothing that one wrote can land any more: another host starts it on that
// word. Where a start was ever ordered, a kill settles it first (doc/decisions/0032).
#include "libha/core/target.hpp"

namespace wardom::core {

void Target::refuse(GuestId guest, Work& work, const std::string& reason, Turn& turn) {
  if (!start_listed(guest) && !runs(seen(guest)))
    return settle(guest, GuestPhase::refused, reason, turn);
  begin_ending(guest, work, {reason, std::nullopt, turn.now.at}, turn);
}

// Who has asked for the start hears of it now: by the refusal's time another may have asked.
void Target::begin_ending(GuestId guest, Work& work, Ending ending, Turn& turn) {
  answer_start(guest, ending.reason, turn);
  work.step = std::move(ending);
  end_before_refusal(guest, std::get<Ending>(work.step), turn);
}

void Target::end_before_refusal(GuestId guest, Ending& ending, Turn& turn) {
  if (ending.drain) {
    if (!drained(*ending.drain, ending.writes_late, turn.now.at)) return;
    if (const auto stop = stops_.find(guest); stop != stops_.end()) stop->second.gone = true;
    return settle(guest, GuestPhase::refused, std::string(ending.reason), turn);
  }
  ending.writes_late = ending.writes_late || may_write_late(guest, turn.now.at);
  const auto* own = entry(guest);
  if (own == nullptr || !hypervisor_ok_ || ending.killing || turn.now.at < ending.next) return;
  order(Act::kill, *own, turn);
  ending.killing = turn.orders.acts.back().ticket;
  turn.note({Severity::warning, "target", evidence_.self(), guest, own->recovery, "",
             own->name + " is given up here, after a kill: " + ending.reason});
}

void Target::on_ending_done(const ActDone& done, Instant now) {
  const auto found = works_.find(done.guest);
  auto* ending = found == works_.end() ? nullptr : std::get_if<Ending>(&found->second.step);
  if (ending == nullptr || ending->killing != done.ticket) return;
  ending->killing.reset();
  ending->next = now + kActPause;
  if (done.ok && done.running == Running::no) ending->drain = Drain{now};
}

}  // namespace wardom::core
