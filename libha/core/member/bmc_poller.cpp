#include "libha/core/member/bmc_poller.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/power_error.hpp"
#include "libha/core/member/peers.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

// A BMC may be slow, busy or restarting for so long before it is reported.
constexpr Duration kBmcUnresponsiveAfter = std::chrono::seconds{10};

std::string silenced_text(const MemberEvidence& member, std::size_t device) {
  const HostId witness = member.readings_of(device).silenced;
  if (device == 0)
    return host_text(witness) +
           " fell silent when this host's BMC went off: the BMC address may be that of " +
           host_text(witness) + ", so the reading proves nothing";
  return host_text(witness) + " fell silent when this host's outlets " +
         member.outlets[device - 1].settings.name + " went off: they may feed " +
         host_text(witness) + ", so they are not switched again";
}

bool a_device_reads_off(const MemberEvidence& member) {
  return member.power.last == Power::off ||
         std::ranges::contains(member.outlets, OutletState::off, &OutletEvidence::state);
}

// An old record about a host that has not been seen yet is mostly about an earlier boot.
bool distrusted_in_known_boot(const MemberEvidence& member) {
  return member.bmc_distrusted() && !member.incarnation().is_none();
}

// The record of a lie names the host, and not the device.
std::string lying_device_text(const MemberEvidence& member) {
  std::string devices = "its BMC";
  for (const auto& set : member.outlets) devices += " or its outlets " + set.settings.name;
  return devices + " read off beside a life sign, so all its power devices are distrusted";
}

std::string trust_change_text(const MemberEvidence& member, bool distrusted) {
  if (distrusted && !member.outlets.empty()) return lying_device_text(member);
  if (!distrusted)
    return member.power.lied_in >= member.incarnation().number
               ? "an operator calls its BMC mended: it is trusted again"
               : "it has booted anew: its BMC is trusted again";
  return member.power.lied ? "its BMC reads off while the host gives signs of life: distrusted"
                           : "its BMC is known in this domain to have read off while the host gave "
                             "signs of life: distrusted";
}

std::string outlet_sets_of(const MemberEvidence& member) {
  std::string names;
  for (const auto& set : member.outlets) names += (names.empty() ? "" : " or ") + set.settings.name;
  return names;
}

Problem unreachable_problem(const MemberEvidence& member, Duration duration) {
  const PowerError error(member.power.error);
  return {"bmc-unreachable"_problem,
          about(member.host),
          {{"silent", Flag{member.power.silent}},
           {"refuses", Flag{!member.power.silent}},
           {"seconds", whole_ms(duration) / 1000},
           {"error", Phrase{std::string(error.cause)}},
           {"advice", Phrase{std::string(error.remedy)}},
           {"no_advice", Flag{error.remedy.empty()}}}};
}

std::string remedy_clause(const MemberEvidence& member) {
  return member.power.error.substr(PowerError(member.power.error).cause.size());
}

}  // namespace

BmcPoller::BmcPoller(const MemberSettings& settings, Evidence& evidence, const Board& board,
                     Decider& decider)
    : settings_(settings),
      evidence_(evidence),
      board_(board),
      decider_(decider),
      roster_(evidence),
      guids_(settings, evidence),
      reported_(settings.members.size()),
      outlets_(settings, evidence, decider.inquiries()) {}

void BmcPoller::on_power(const PowerSeen& answer, Turn& turn) {
  guids_.on_power(answer, turn);
  const auto found = pending_.find(answer.ticket);
  if (found == pending_.end()) return;
  const auto [host, sent] = found->second;
  pending_.erase(found);
  if (evidence_.has(host)) failed_[evidence_.index_of(host)] = answer.power == Power::unknown;
  evidence_.on_power(host, answer.power, answer.error, sent, turn.now.at, answer.fault);
  const auto& accepted = evidence_.of(host).power;
  decider_.on_power({answer.ticket, host, accepted.last, accepted.error}, sent, turn);
}

bool BmcPoller::is_routine(const PowerSeen& answer) const {
  const auto found = pending_.find(answer.ticket);
  if (found == pending_.end()) return true;
  const HostId host = found->second.host;
  const auto* member = evidence_.find(host);
  return member != nullptr && answer.power == Power::on && member->power.last == Power::on &&
         !decider_.inquiries().contains(host);
}

LockView BmcPoller::plan(LockView lock, const BmcRoster::Standing& standing, Turn& turn) {
  roster_.update(lock, standing, turn.now.at);
  // The decider may have asked about a silent host before the roster's wait was over.
  const auto unwanted = lock.mine ? MemberSet{} : open_ & ~roster_.polled();
  for (std::size_t i = 0; unwanted.any() && i < settings_.members.size(); ++i)
    if (unwanted.test(i)) release(settings_.members[i], turn);
  lock.asks = lock.asks && evidence_.has(lock.owner) &&
              roster_.polled().test(evidence_.index_of(lock.owner));
  return lock;
}

void BmcPoller::release(HostId host, Turn& turn) {
  const auto index = evidence_.index_of(host);
  open_.reset(index);
  failed_.reset(index);
  reported_[index].unresponsive = false;
  due_[host] = {};
  std::erase_if(pending_, [&](const auto& one) { return one.second.host == host; });
  guids_.on_released(host);
  evidence_.on_bmc_released(host);
  turn.orders.release_bmcs.push_back(host);
}

// All the time: a reading of `off` counts only if the BMC read `on` just before the silence.
void BmcPoller::poll(const LockView& lock, bool may_act, Turn& turn) {
  const Instant now = turn.now.at;
  for (const auto& ask : turn.orders.ask_power) {
    if (ask.host == settings_.self) continue;
    pending_.try_emplace(ask.ticket, PendingPoll{ask.host, now});
    open_.set(evidence_.index_of(ask.host));
  }
  const auto timeout = 3 * settings_.timing.bmc_timeout;
  std::erase_if(pending_, [&](const auto& one) { return now - one.second.sent > timeout; });
  polls_ = lock.mine || lock.backup || (polls_ && !may_act);
  outlets_.poll(polls_, turn);
  guids_.ask_own_bmc(turn);
  next_poll_ = Instant::never();
  for (HostId host : settings_.with_bmc) {
    const auto index = evidence_.index_of(host);
    if (!roster_.polled().test(index) || decider_.inquiries().contains(host)) continue;
    auto& next = due_[host];
    const bool due = now >= next;
    if (due) next = now + settings_.timing.power_poll;
    next_poll_ = std::min(next_poll_, next);
    if (!due) continue;
    if (std::ranges::any_of(pending_, [&](const auto& one) { return one.second.host == host; }))
      continue;
    const auto ticket = turn.ticket();
    pending_[ticket] = {host, now};
    open_.set(index);
    turn.orders.ask_power.push_back({ticket, host});
  }
}

BmcSessions BmcPoller::announcement(std::uint64_t beat_number) const {
  const HostId host = guids_.to_announce(beat_number);
  return {open_ & ~failed_, roster_.crowded(), roster_.waits(), host,
          host == kNoHost ? Bits128{} : evidence_.identities().reported(host)};
}

void BmcPoller::review(const LockView& lock, Turn& turn) {
  const auto& members = settings_.members;
  for (const auto& off : turn.orders.switch_off)
    evidence_.on_power_off_ordered(off.host, turn.now.at);
  for (std::size_t i = 0; i < members.size(); ++i) {
    review_identity(members[i], reported_[i], turn);
    review_power_off(members[i], turn);
  }
  for (std::size_t i = 0; i < members.size(); ++i) review_trust(members[i], reported_[i], turn);
  for (std::size_t i = 0; i < members.size(); ++i)
    review_response(members[i], reported_[i], lock, turn);
}

BmcIdentities::Finding BmcPoller::describe_identity(HostId host) const {
  const auto name = settings_.bmc_names.find(host);
  return evidence_.identities().describe(host, host_text,
                                         name == settings_.bmc_names.end() ? "" : name->second);
}

void BmcPoller::review_identity(HostId host, Reported& reported, Turn& turn) const {
  const bool disabled = evidence_.identities().of(host).disabled();
  if (std::exchange(reported.disabled, disabled) == disabled) return;
  turn.note(host_note(disabled ? Severity::error : Severity::notice, "power", host,
                      disabled ? describe_identity(host).what : "its BMC is no longer disabled"));
}

// Whether another host fell silent when a device of this one went off (detect/witnesses.hpp).
void BmcPoller::review_power_off(HostId host, Turn& turn) {
  const Instant now = turn.now.at;
  const auto& member = evidence_.of(host);
  if (member.power.offs == 0 && !a_device_reads_off(member)) return;
  const auto proof = power_proof(evidence_, host, now);
  if (proof.complete) evidence_.set_silenced(host, kNoHost, proof.device);
  if (proof.witness == kNoHost || member.readings_of(proof.device).silenced != kNoHost) return;
  const auto& witness = evidence_.of(proof.witness);
  if (witness.heard(now, settings_.timing) || a_device_reads_off(witness) ||
      !witness.disk.silence.lasted(disk_silent_after(settings_.timing)))
    return;
  evidence_.set_silenced(host, proof.witness, proof.device);
  turn.note(host_note(Severity::error, "power", host, silenced_text(member, proof.device)));
}

void BmcPoller::review_trust(HostId host, Reported& reported, Turn& turn) const {
  const auto& member = evidence_.of(host);
  const bool distrusted = distrusted_in_known_boot(member);
  if (std::exchange(reported.distrusted, distrusted) == distrusted) return;
  turn.note(host_note(distrusted ? Severity::error : Severity::notice, "power", host,
                      trust_change_text(member, distrusted)));
}

void BmcPoller::review_response(HostId host, Reported& reported, const LockView& lock,
                                Turn& turn) const {
  const auto duration = unresponsive_for(host, lock, turn.now.at);
  if (std::exchange(reported.unresponsive, duration.has_value()) == duration.has_value()) return;
  if (duration)
    turn.note(host_note(Severity::warning, "power", host,
                        unresponsive_text(host, *duration) + remedy_clause(evidence_.of(host)),
                        lock.mine ? Event::bmc_unreachable : Event::none));
  else if (!evidence_.of(host).power.unanswered_since)
    turn.note(host_note(Severity::notice, "power", host, "its BMC answers again",
                        lock.mine ? Event::bmc_back : Event::none));
}

// nullopt: not worth a report. Only the decider and its backup report, and the investigation of a
// silent host has reports of its own.
std::optional<Duration> BmcPoller::unresponsive_for(HostId host, const LockView& lock,
                                                    Instant now) const {
  if (!lock.mine && !lock.backup) return std::nullopt;
  const auto since = evidence_.of(host).power.unanswered_since;
  if (!since || now - *since < kBmcUnresponsiveAfter) return std::nullopt;
  if (!std::ranges::contains(settings_.with_bmc, host)) return std::nullopt;
  if (host == settings_.self || peer_has_verdict(evidence_, board_, host) ||
      decider_.inquiries().contains(host))
    return std::nullopt;
  return now - *since;
}

std::string BmcPoller::unresponsive_text(HostId host, Duration duration) const {
  const auto& power = evidence_.of(host).power;
  const PowerError error(power.error);
  return (power.silent ? "its BMC has not answered for " : "its BMC has been unusable for ") +
         std::to_string(whole_ms(duration) / 1000) + " s: " + std::string(error.cause);
}

LyingBmc BmcPoller::unrecorded_liar(std::uint64_t beat_number) const {
  auto liars = evidence_.lying_bmcs();
  // That a BMC is mended is left to the decision: a beat would overtake the operator's word in the
  // ring, and a host that has seen the lie would take it for a new one.
  std::erase_if(liars, [](const LyingBmc& liar) { return !liar.lies(); });
  if (liars.empty()) return {};
  if (const auto* leading = board_.leading_decision())
    std::erase_if(liars, [&](const LyingBmc& liar) {
      return std::ranges::contains(leading->lying_bmcs, liar);
    });
  return liars.empty() ? LyingBmc{} : liars[beat_number % liars.size()];
}

void BmcPoller::add_problems(std::vector<Problem>& list, const LockView& lock, Instant now) const {
  outlets_.add_problems(list, now);
  for (HostId host : settings_.members) {
    const auto& member = evidence_.of(host);
    if (distrusted_in_known_boot(member))
      list.push_back(
          {member.outlets.empty() ? "bmc-distrusted"_problem : "bmc-distrusted/outlets"_problem,
           about(host),
           {{"outlets", outlet_sets_of(member)}}});
    if (const auto witness = member.power.silenced; witness != kNoHost)
      list.push_back({"power-off-hit-another-host"_problem, about(host), {{"witness", witness}}});
    for (std::size_t device = 1; device <= member.outlets.size(); ++device)
      if (const auto witness = member.readings_of(device).silenced; witness != kNoHost)
        list.push_back(
            {"power-off-hit-another-host/outlets"_problem,
             about(host),
             {{"witness", witness}, {"outlets", member.outlets[device - 1].settings.name}}});
    const auto state = evidence_.identities().of(host).state;
    if (state != BmcIdentity::State::mismatch && state != BmcIdentity::State::unknown) continue;
    const auto found = describe_identity(host);
    list.push_back({state == BmcIdentity::State::unknown ? "bmc-unverified"_problem
                                                         : "bmc-of-another-host"_problem,
                    about(host),
                    {{"what", Phrase{found.what}}, {"remedy", Phrase{found.remedy}}}});
  }
  for (HostId host : settings_.with_bmc)
    if (const auto duration = unresponsive_for(host, lock, now))
      list.push_back(unreachable_problem(evidence_.of(host), *duration));
}

}  // namespace wardom::core
