#include "libha/core/member/outlet_poller.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/detect/outlet_rules.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

// Routine polls rest for so long after a host with outlets has fallen silent: many PDUs take one
// session at a time, and the power-off should not have to wait for it.
constexpr Duration kPollsRestFor = std::chrono::seconds{10};
// A device may be busy or restarting for so long before it is reported.
constexpr Duration kOutletsUnreadAfter = std::chrono::seconds{10};
constexpr Duration kWhileSwitching = std::chrono::milliseconds{250};
constexpr Duration kBetweenUrgentReadings = std::chrono::seconds{1};

const char* outlet_state_text(OutletState state) {
  switch (state) {
    case OutletState::on:
      return "on";
    case OutletState::partly_on:
      return "partly on";
    case OutletState::off:
      return "off";
    case OutletState::unknown:
      break;
  }
  return "unknown";
}

}  // namespace

OutletPoller::OutletPoller(const MemberSettings& settings, Evidence& evidence,
                           const Inquiries& inquiries)
    : evidence_(evidence), inquiries_(inquiries) {
  for (const auto& [host, sets] : settings.outlets) {
    evidence_.expect_outlets(host, sets);
    if (host == settings.self) continue;
    for (std::size_t i = 0; i < sets.size(); ++i) sets_.push_back({host, i});
  }
}

const OutletEvidence& OutletPoller::evidence_of(const Set& set) const {
  return evidence_.of(set.host).outlets[set.index];
}

const Inquiry* OutletPoller::urgent_inquiry(HostId host, Instant now) const {
  const auto found = inquiries_.find(host);
  if (found == inquiries_.end()) return nullptr;
  auto newest = found->second.since;
  for (const auto& [set, tries] : found->second.outlet_tries)
    newest = std::max(newest, tries.first);
  return now - newest < kUrgentInquiry ? &found->second : nullptr;
}

Instant OutletPoller::next_urgent_reading(const Set& set, const Inquiry& inquiry) const {
  const auto& seen = evidence_of(set);
  const auto& readings = seen.readings;
  if (readings.asked < inquiry.since || readings.asked <= seen.switched) return inquiry.since;
  const auto answered = *readings.last_answered;
  if (seen.state == OutletState::off)
    return answered + (readings.offs == 1 && *readings.first_off_asked == readings.asked
                           ? Duration::zero()
                           : kBetweenUrgentReadings);
  if (seen.switched && answered - *seen.switched < seen.settings.timeout)
    return answered + kWhileSwitching;
  if (seen.state != OutletState::on || !readings.on_answered)
    return answered + kBetweenUrgentReadings;
  return answered + std::min(seen.settings.poll, kOutletPollCounted);
}

bool OutletPoller::a_silence_is_new(Instant now) const {
  return std::ranges::any_of(sets_, [&](const Set& set) {
    const auto life = evidence_.of(set.host).last_life();
    return life && now - *life < kPollsRestFor &&
           now - *life > disk_silent_after(evidence_.timing());
  });
}

void OutletPoller::track_switching(Turn& turn) {
  for (const auto& order : turn.orders.outlets)
    for (auto& set : sets_) {
      const bool off = order.action == OutletAction::off;
      if (!off && order.action != OutletAction::on) continue;
      if (set.host != order.host || set.index != order.set) continue;
      // A reading that is still under way is dropped: it may or may not show this order.
      set.pending = Sent{order, turn.now.at};
      if (off) evidence_.on_outlets_switched(set.host, set.index, turn.now.at);
    }
}

// An agent may wait long for its device, and take long to log in.
void OutletPoller::withdraw_power_offs(Turn& turn) {
  for (auto& set : sets_) {
    if (!set.pending || set.pending->order.action != OutletAction::off) continue;
    const auto inquiry = inquiries_.find(set.host);
    if (inquiry != inquiries_.end() && !inquiry->second.outlets_barred) continue;
    if (std::exchange(set.pending->withdrawn, true)) continue;
    turn.orders.outlets.push_back(
        {set.pending->order.ticket, set.host, set.index, OutletAction::withdraw});
  }
}

void OutletPoller::poll(bool routine, Turn& turn) {
  if (sets_.empty()) return;
  const Instant now = turn.now.at;
  track_switching(turn);
  withdraw_power_offs(turn);
  routine_ = routine;
  deadline_ = Instant::never();
  const bool rests = a_silence_is_new(now);
  const auto count = static_cast<std::int64_t>(sets_.size());
  std::int64_t place = 0;
  for (auto& set : sets_) {
    const auto& settings = evidence_of(set).settings;
    if (set.pending && now - set.pending->at > 3 * settings.timeout) set.pending.reset();
    const auto* inquiry = urgent_inquiry(set.host, now);
    // A routine poll may wait behind those of all other hosts, so an inquiry drops it and sends its
    // own reading. The poll is not withdrawn: a killed agent may leave its device's session taken.
    if (inquiry != nullptr && set.pending && set.pending->order.action == OutletAction::poll)
      set.pending.reset();
    const bool polled = (routine && !rests) || inquiries_.contains(set.host);
    // Polls are spread over their interval.
    if (!polled)
      set.next_poll.reset();
    else if (!set.next_poll)
      set.next_poll = now + settings.poll * place / count;
    ++place;
    if (inquiry != nullptr)  // the devices' turns end by time
      deadline_ = std::min(deadline_, now + inquiry_interval(evidence_.timing()));
    else if (routine && rests)
      deadline_ = std::min(deadline_, now + kBetweenUrgentReadings);
    if (!polled || set.pending) continue;
    const auto due = inquiry != nullptr ? next_urgent_reading(set, *inquiry) : *set.next_poll;
    if (now < due) {
      deadline_ = std::min(deadline_, due);
      continue;
    }
    set.next_poll = now + settings.poll;
    set.pending = Sent{{turn.ticket(), set.host, set.index,
                        inquiry != nullptr ? OutletAction::read : OutletAction::poll},
                       now};
    turn.orders.outlets.push_back(set.pending->order);
  }
}

void OutletPoller::on_answer(const OutletAnswer& answer, Turn& turn) {
  const auto set = std::ranges::find_if(sets_, [&](const Set& one) {
    return one.pending && one.pending->order.ticket == answer.ticket;
  });
  if (set == sets_.end()) return;
  const auto sent = *std::exchange(set->pending, std::nullopt);
  if (sent.order.action == OutletAction::on) {
    const auto outlets = "outlets " + evidence_of(*set).settings.name;
    return turn.note(
        answer.error.empty()
            ? host_note(Severity::notice, "power", set->host, outlets + " are switched on again")
            : host_note(Severity::error, "power", set->host,
                        outlets + " stay off: " + answer.error + "; switch them on by hand"));
  }
  if (sent.order.action != OutletAction::off) {
    evidence_.on_outlets(set->host, set->index, answer, sent.at, turn.now.at);
    return report(*set, answer.error, turn);
  }
  const auto inquiry = inquiries_.find(set->host);
  const bool taken = answer.error.empty();
  std::string outcome = " took the power-off; reading until they are off";
  if (!taken)
    outcome = sent.withdrawn ? " may or may not have gone off: their power-off was withdrawn, and "
                               "may have been carried out before that"
                             : " did not take the power-off: " + answer.error;
  turn.note({taken || sent.withdrawn ? Severity::notice : Severity::error, "power", set->host,
             GuestId{}, inquiry == inquiries_.end() ? RecoveryId{} : inquiry->second.recovery,
             Step::power_off, "outlets " + evidence_of(*set).settings.name + outcome});
}

// Each change once; in an inquiry also its first reading, and the second off.
void OutletPoller::report(Set& set, const std::string& error, Turn& turn) {
  const auto& seen = evidence_of(set);
  const auto found = inquiries_.find(set.host);
  const auto* inquiry = found == inquiries_.end() ? nullptr : &found->second;
  std::string state = outlet_state_text(seen.state);
  if (inquiry != nullptr && seen.state == OutletState::off)
    state += seen.readings.offs < 2 ? " (reading 1)" : " (reading 2)";
  const auto in = inquiry != nullptr ? std::optional(inquiry->since) : std::nullopt;
  const bool same_inquiry = std::exchange(set.reported_in, in) == in;
  const auto before = std::exchange(set.reported, state);
  const auto text =
      "outlets " + seen.settings.name + " read " + state + (error.empty() ? "" : ": " + error);
  if (inquiry != nullptr && (!same_inquiry || before != state))
    turn.note(
        {Severity::notice, "power", set.host, GuestId{}, inquiry->recovery, Step::power, text});
  else if (same_inquiry && before != state && (!before.empty() || seen.state != OutletState::on))
    turn.note({seen.state == OutletState::on ? Severity::notice : Severity::warning, "power",
               set.host, GuestId{}, RecoveryId{}, Step::none, text});
}

void OutletPoller::add_problems(std::vector<Problem>& list, Instant now) const {
  for (const auto& set : sets_) {
    if (!routine_ && !inquiries_.contains(set.host)) continue;
    const auto& seen = evidence_of(set);
    const auto since = seen.readings.unanswered_since;
    const Argument outlets{"outlets", seen.settings.name};
    if (seen.state == OutletState::partly_on && seen.readings.error.empty())
      list.push_back({"outlets-partly-on"_problem, about(set.host), {outlets}});
    else if (since && now - *since >= kOutletsUnreadAfter)
      list.push_back({"outlets-unreadable"_problem,
                      about(set.host),
                      {outlets, {"error", Phrase{seen.readings.error}}}});
  }
}

}  // namespace wardom::core
