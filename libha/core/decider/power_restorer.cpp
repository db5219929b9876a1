#include "libha/core/decider/power_restorer.hpp"

#include <string>
#include <utility>

namespace wardom::core {
namespace {

Note power_note(Severity severity, HostId host, std::string text) {
  return {severity, "power", host, GuestId{}, RecoveryId{}, Step::none, std::move(text)};
}

}  // namespace

void PowerRestorer::on_verdict(const Verdict& verdict, Turn& turn) {
  if (!evidence_.timing().power_on_again) return;
  const Instant now = turn.now.at;
  const auto [last, first] = last_verdict_.try_emplace(verdict.host, now);
  if (!first && now - std::exchange(last->second, now) < kPowerOnWindow)
    return turn.note(power_note(Severity::warning, verdict.host,
                                "stays off: it had to be powered off twice within " +
                                    wardom::to_text(kPowerOnWindow) +
                                    "; find the cause, then power it on at its BMC"));
  pending_.insert_or_assign(verdict.host, Pending{verdict.incarnation, now, now + kPowerOnDelay});
}

bool PowerRestorer::on_answer(const PowerOffTaken& answer, Turn& turn) {
  const auto found = pending_.find(answer.host);
  if (found == pending_.end() || found->second.sent != answer.ticket) return false;
  if (answer.accepted) {
    turn.note(power_note(Severity::notice, answer.host, "powered on again after its verdict"));
    pending_.erase(found);
  } else if (found->second.attempts == kPowerOnAttempts) {
    turn.note(power_note(Severity::error, answer.host,
                         "stays off: its BMC refused the power-on: " + answer.error));
  }
  return true;
}

// Not if it has booted meanwhile, or a fence request has come, which says itself what it wants; nor
// if its address has turned out to reach another machine.
bool PowerRestorer::is_wanted(HostId host, const Pending& pending) const {
  const auto& member = evidence_.of(host);
  const auto& ordered = member.power.off_ordered;
  return member.incarnation() == pending.boot && !(ordered && ordered->last > pending.judged) &&
         !evidence_.identities().of(host).disabled();
}

void PowerRestorer::tick(bool armed, Turn& turn) {
  const Instant now = turn.now.at;
  std::erase_if(pending_, [&](const auto& one) {
    const auto& [host, pending] = one;
    return !armed || !is_wanted(host, pending) ||
           (pending.attempts == kPowerOnAttempts && now >= pending.due);
  });
  for (auto& [host, pending] : pending_) {
    if (now < pending.due) continue;
    pending.due = now + kPowerOnDelay;
    if (board_.verdict_on(host, pending.boot) == nullptr) continue;  // not on the volume yet
    ++pending.attempts;
    pending.sent = turn.ticket();
    turn.orders.switch_on.push_back({*pending.sent, host, evidence_.identities().reported(host)});
  }
}

}  // namespace wardom::core
