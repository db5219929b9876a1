// The member's part that tells of BMCs which answer nobody, lie, or are another machine's: a host
// whose BMC is not under observation when it dies, or is not believed, waits for its lease.
#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/core/member/member.hpp"
#include "libha/core/member/operator_desk.hpp"

namespace wardom::core {
namespace {

// A BMC may be slow, busy, or restart itself for a while.
constexpr Duration kBmcPatience = std::chrono::seconds{10};

std::string silenced_text(HostId witness) {
  return host_text(witness) + " fell silent when this host's BMC went off: the BMC address may be "
                              "that of " + host_text(witness) + ", so the reading proves nothing";
}

}  // namespace

void Member::take(const BmcIdentified& bmc, Turn&) { evidence_.on_bmc_guid(bmc.host, bmc.guid); }

void Member::take(const PowerSeen& answer, Turn& turn) {
  const auto found = asked_power_.find(answer.ticket);
  if (found == asked_power_.end()) return;
  const Asked asked = found->second;
  asked_power_.erase(found);
  evidence_.on_power(asked.host, answer.power, answer.error, asked.at, turn.now.at);
  const auto& counts = evidence_.of(asked.host).power;
  decider_->on_power({answer.ticket, asked.host, counts.last, counts.error}, asked.at, turn);
}

// Any daemon may have to judge by the reading that follows a fencing.
void Member::take(const OperatorAsk& ask, Turn& turn) {
  if (asks_to_fence(ask)) evidence_.on_power_off_ordered(ask.host, turn.now.at);
  desk_->on_ask(ask, turn);
}

// What follows from power-offs and from the BMCs' identities.
void Member::watch_bmcs(Turn& turn) {
  const auto now = turn.now.at;
  for (const auto& off : turn.orders.switch_off) evidence_.on_power_off_ordered(off.host, now);
  for (std::size_t i = 0; i < settings_.members.size(); ++i) {
    const HostId host = settings_.members[i];
    const auto identity = evidence_.identities().of(host);
    if (std::exchange(told_[i].bmc_disabled, identity.disabled()) != identity.disabled())
      turn.note({identity.disabled() ? Severity::error : Severity::notice, "power", host, {}, {},
                 {}, identity.disabled() ? evidence_.identities().describe(host, host_text).what
                                         : "its BMC is no longer disabled"});
    const auto& power = evidence_.of(host).power;
    if (power.offs == 0) continue;
    const auto proof = power_proof(evidence_, host, now);
    if (proof.complete) evidence_.set_silenced(host, kNoHost);
    if (proof.witness == kNoHost || power.silenced != kNoHost) continue;
    const auto& witness = evidence_.of(proof.witness);
    if (witness.heard(now, settings_.timing) || witness.power.last == Power::off ||
        !witness.disk.silence.lasted(disk_silent_after(settings_.timing)))
      continue;
    evidence_.set_silenced(host, proof.witness);
    turn.note({Severity::error, "power", host, {}, {}, {}, silenced_text(proof.witness)});
  }
}

// For how long, once that is worth a word; only the decider and the next in line ask. A host that
// is asked about has words of its own.
std::optional<Duration> Member::bmc_quiet(HostId host, Instant now) const {
  if (!last_lock_.mine && !last_lock_.backup) return std::nullopt;
  const auto since = evidence_.of(host).power.unanswered_since;
  if (!since || now - *since < kBmcPatience) return std::nullopt;
  if (host == settings_.self || verdict_on(host) || decider_->inquiries().contains(host))
    return std::nullopt;
  return now - *since;
}

std::string Member::bmc_quiet_text(HostId host, Duration quiet) const {
  return "its BMC has not answered for " + std::to_string(whole_ms(quiet) / 1000) + " s: " +
         evidence_.of(host).power.error;
}

void Member::tell_bmcs(Turn& turn) {
  watch_bmcs(turn);
  for (std::size_t i = 0; i < settings_.members.size(); ++i) {
    const HostId host = settings_.members[i];
    const auto& member = evidence_.of(host);
    // An old entry about a host that has not been seen yet is mostly about an earlier boot.
    const bool distrusted = member.bmc_distrusted() && !member.incarnation().is_none();
    if (std::exchange(told_[i].distrusted, distrusted) == distrusted) continue;
    turn.note({distrusted ? Severity::error : Severity::notice, "power", host, {}, {}, {},
               !distrusted
                   ? member.power.lied_in >= member.incarnation().number
                         ? "an operator calls its BMC mended: it is trusted again"
                         : "it has booted anew: its BMC is trusted again"
               : member.power.lied
                   ? "its BMC reads off while the host gives signs of life: distrusted"
                   : "its BMC is known in this domain to have read off while the host gave signs "
                     "of life: distrusted"});
  }
  for (std::size_t i = 0; i < settings_.members.size(); ++i) {
    const HostId host = settings_.members[i];
    const auto quiet = bmc_quiet(host, turn.now.at);
    if (std::exchange(told_[i].bmc_quiet, quiet.has_value()) == quiet.has_value()) continue;
    if (quiet)
      turn.note({Severity::warning, "power", host, {}, {}, {}, bmc_quiet_text(host, *quiet),
                 {}, last_lock_.mine ? Event::bmc_unreachable : Event::none});
    else if (!evidence_.of(host).power.unanswered_since)
      turn.note({Severity::notice, "power", host, {}, {}, {}, "its BMC answers again",
                 {}, last_lock_.mine ? Event::bmc_back : Event::none});
  }
}

void Member::add_bmcs(std::vector<Problem>& list, Instant now) const {
  for (HostId host : settings_.members)
    if (evidence_.of(host).bmc_distrusted() && !evidence_.of(host).incarnation().is_none())
      list.push_back({"its BMC read off beside a life sign and is distrusted", host_text(host),
                      "mend the BMC, or name the right one in wardom.toml; then run `wardomctl "
                      "host trust-bmc " + host_text(host) + "`, or boot that host anew"});
  for (HostId host : settings_.members) {
    if (const auto witness = evidence_.of(host).power.silenced; witness != kNoHost)
      list.push_back({silenced_text(witness), host_text(host),
                      "check the BMC addresses of both hosts in wardom.toml, and restart wardomd "
                      "on all hosts after a correction; if this host is really off, run "
                      "`wardomctl host confirm-dead`"});
    const auto state = evidence_.identities().of(host).state;
    if (state != BmcIdentity::State::mismatch && state != BmcIdentity::State::unknown) continue;
    auto found = evidence_.identities().describe(host, host_text);
    list.push_back({std::move(found.what), host_text(host), std::move(found.remedy),
                    state == BmcIdentity::State::unknown});
  }
  for (HostId host : settings_.with_bmc)
    if (const auto quiet = bmc_quiet(host, now))
      list.push_back({bmc_quiet_text(host, *quiet), host_text(host),
                      "look at the BMC and at its network; until it answers, a death of this host "
                      "is proved only by its lease"});
}

// One after the other with each beat. What the leading decision says is read by all.
LyingBmc Member::unrecorded_liar() const {
  auto liars = evidence_.lying_bmcs();
  if (liars.empty()) return {};
  if (const auto* leading = board_.leading_decision())
    std::erase_if(liars, [&](const LyingBmc& liar) {
      const auto& said = leading->lying_bmcs;
      return std::find(said.begin(), said.end(), liar) != said.end();
    });
  return liars.empty() ? LyingBmc{} : liars[beats_made_ % liars.size()];
}

}  // namespace wardom::core
