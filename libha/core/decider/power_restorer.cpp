#include "libha/core/decider/power_restorer.hpp"

#include <cstddef>
#include <string>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {

void PowerRestorer::on_verdict(const Verdict& verdict, Turn& turn) {
  if (!evidence_.timing().power_on_again) return;
  const Instant now = turn.now.at;
  const auto [last, first] = last_verdict_.try_emplace(verdict.host, now);
  if (!first && now - std::exchange(last->second, now) < kPowerOnWindow)
    return turn.note(host_note(Severity::warning, "power", verdict.host,
                               "stays off: it had to be powered off twice within " +
                                   wardom::to_text(kPowerOnWindow) +
                                   "; find the cause, then power it on"));
  pending_.insert_or_assign(verdict.host, Pending{verdict.incarnation, now, now + kPowerOnDelay});
}

void PowerRestorer::on_command(const OperatorAsk& command, Turn& turn) {
  const HostId host = command.host;
  auto& commanded = commanded_[host] = {command, turn.ticket()};
  const auto& sets = evidence_.of(host).outlets;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    if (sets[set].readings.last == Power::on) continue;
    turn.orders.outlets.push_back({turn.ticket(), host, set, OutletAction::on});
    commanded.by_outlets = true;
  }
  turn.orders.switch_on.push_back({commanded.sent, host, evidence_.identities().reported(host)});
  turn.note(
      host_note(Severity::notice, "operator", host, "is to be powered on, says " + command.by));
}

bool PowerRestorer::on_answer(const PowerOffTaken& answer, Turn& turn) {
  if (const auto asked = commanded_.find(answer.host);
      asked != commanded_.end() && asked->second.sent == answer.ticket) {
    const auto& [command, sent, by_outlets] = asked->second;
    auto& reply = turn.orders.operator_answers.emplace_back(
        OperatorAnswer{command.from, command.request, kDone, {}});
    if (!answer.accepted && by_outlets) {  // it has no BMC, or one without power
      reply.text = "its outlets were told to switch on; run this again if it does not boot";
    } else if (!answer.accepted) {
      reply.exit_code = kFailed;
      reply.text =
          "the BMC of " + host_text(answer.host) + " did not take the power-on: " + answer.error;
    }
    commanded_.erase(asked);
    return true;
  }
  const auto found = pending_.find(answer.host);
  if (found == pending_.end() || found->second.sent != answer.ticket) return false;
  if (answer.accepted) {
    turn.note(
        host_note(Severity::notice, "power", answer.host, "powered on again after its verdict"));
    pending_.erase(found);
  } else if (found->second.attempts == kPowerOnAttempts) {
    turn.note(host_note(Severity::error, "power", answer.host,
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

// The outlet poller reports the answers.
bool PowerRestorer::switch_outlets_on(HostId host, Turn& turn) const {
  const auto& sets = evidence_.of(host).outlets;
  bool any = false;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    if (!sets[set].switched) continue;
    turn.orders.outlets.push_back({turn.ticket(), host, set, OutletAction::on});
    any = true;
  }
  return any;
}

void PowerRestorer::forget(Turn& turn) {
  for (const auto& [host, pending] : std::exchange(pending_, {}))
    if (pending.attempts == 0 && is_wanted(host, pending))
      turn.note(host_note(Severity::warning, "power", host,
                          "stays off: the domain is disarmed, or another host decides now; power "
                          "it on by hand"));
}

void PowerRestorer::tick(bool armed, Turn& turn) {
  if (!armed) return forget(turn);
  const Instant now = turn.now.at;
  std::erase_if(pending_, [&](const auto& one) {
    const auto& [host, pending] = one;
    return !is_wanted(host, pending) ||
           (pending.attempts == kPowerOnAttempts && now >= pending.due);
  });
  for (auto& [host, pending] : pending_) {
    if (now < pending.due) continue;
    pending.due = now + kPowerOnDelay;
    if (board_.verdict_on(host, pending.boot) == nullptr) continue;  // not on the volume yet
    // A BMC that answers has had power all the time, so the outlets alone start nothing.
    if (pending.attempts == 0 && switch_outlets_on(host, turn) &&
        evidence_.of(host).power.last != Power::off) {
      pending.attempts = kPowerOnAttempts;
      continue;
    }
    ++pending.attempts;
    pending.sent = turn.ticket();
    turn.orders.switch_on.push_back({*pending.sent, host, evidence_.identities().reported(host)});
  }
}

}  // namespace wardom::core
