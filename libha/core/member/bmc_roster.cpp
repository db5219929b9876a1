#include "libha/core/member/bmc_roster.hpp"

#include <algorithm>

#include "libha/core/base/second_level.hpp"

namespace wardom::core {
namespace {

// Only a host that read its BMC on before can prove it dead, whatever has become of the line.
bool has_just_fallen_silent(const Evidence& evidence, HostId host, Instant now) {
  constexpr Duration kProofTakes = std::chrono::seconds{10};
  const auto& member = evidence.of(host);
  const auto last = member.last_activity();
  return last && !member.heard(now, evidence.timing()) && now - *last < kProofTakes;
}

}  // namespace

BmcRoster::BmcRoster(const Evidence& evidence)
    : evidence_(evidence), waits_(evidence.members().size()), open_(evidence.members().size()) {}

void BmcRoster::update(const LockView& lock, const Standing& standing, Instant now) {
  const auto count = evidence_.members().size();
  next_ = Instant::never();
  // No BMC has more than two hosts that could poll it.
  if (count <= kPollersPerBmc + 1) {
    if (!lock.ahead && !standing.needs_grants) return;
    for (std::size_t i = 0; i < count; ++i) polled_[i] = evidence_.members()[i] != evidence_.self();
    return;
  }
  const auto others = listen(lock, now);
  track_lost_sessions(others.heard, now);
  const bool leaves = standing.stopping && !lock.mine;
  if (lock.ahead && !leaves) {
    replaceable_since_.reset();
    follow_line(lock, *lock.ahead, others, standing.level, now);
    return;
  }
  std::ranges::fill(waits_, Wait{});
  if (leaves || !keeps_polling(others, now)) polled_.reset();
}

BmcRoster::Others BmcRoster::listen(const LockView& lock, Instant now) const {
  Others others;
  MemberSet once;
  const auto& members = evidence_.members();
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& member = evidence_.of(members[i]);
    if (!member.beats.newest || !member.heard(now, evidence_.timing())) continue;
    const auto& beat = *member.beats.newest;
    others.heard.set(i);
    others.able = others.able || beat.volume_ok;
    others.full |= once & beat.bmcs.sessions;
    once |= beat.bmcs.sessions;
    others.crowded |= beat.bmcs.crowded;
    if (lock.ahead && lock.ahead->test(i)) others.polled_ahead |= beat.bmcs.sessions;
  }
  return others;
}

// A daemon that falls silent, or is replaced, without notice has not closed its sessions.
void BmcRoster::track_lost_sessions(const MemberSet& heard, Instant now) {
  const auto& members = evidence_.members();
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& beats = evidence_.of(members[i]).beats;
    auto& open = open_[i];
    if (open.bmcs.any() && (!heard.test(i) || beats.run != open.run))
      lost_.push_back({i, open.run, open.bmcs, now + kSessionLingers});
    open = {i, beats.run, {}};
    if (heard.test(i) && beats.newest && !beats.newest->leaving && !beats.newest->restarting)
      open.bmcs = beats.newest->bmcs.sessions;
  }
  std::erase_if(lost_, [&](const Sessions& lost) {
    return now >= lost.until || (heard.test(lost.member) && open_[lost.member].run == lost.run);
  });
  MemberSet once;
  crowded_.reset();
  for (const auto& lost : lost_) {
    crowded_ |= once & lost.bmcs;
    once |= lost.bmcs;
  }
}

// A poller without the volume is in no line. It goes on while the volume may be away for all hosts,
// since nobody takes its place then. Hosts notice an outage up to T_F/2 apart.
bool BmcRoster::keeps_polling(const Others& others, Instant now) {
  const bool hears_most = 2 * (others.heard.count() + 1) > evidence_.members().size();
  if (hears_most && !others.able) {
    replaceable_since_.reset();
    return true;
  }
  if (!replaceable_since_) replaceable_since_ = now;
  return now - *replaceable_since_ <= evidence_.timing().feed_window / 2;
}

// The owner is silent, and none of the hosts ahead gets an answer from its BMC.
bool BmcRoster::stands_in(const LockView& lock, const MemberSet& ahead,
                          const Others& others) const {
  if (!lock.asks || !evidence_.has(lock.owner)) return false;
  const auto owner = evidence_.index_of(lock.owner);
  return !others.polled_ahead.test(owner) && (ahead & ~others.heard).reset(owner).none();
}

// A host ahead polls the owner's BMC, and the owner has lived since, so that host has read it on.
bool BmcRoster::has_handed_owner_over(const LockView& lock, const Others& others, Instant now) {
  if (!evidence_.has(lock.owner) || !others.polled_ahead.test(evidence_.index_of(lock.owner))) {
    owner_polled_ahead_since_.reset();
    return false;
  }
  const Instant since = owner_polled_ahead_since_.value_or(now);
  owner_polled_ahead_since_ = since;
  const auto& owner = evidence_.of(lock.owner);
  const auto last = owner.last_activity();
  return !owner.heard(now, evidence_.timing()) || (last && *last > since);
}

void BmcRoster::follow_line(const LockView& lock, const MemberSet& ahead, const Others& others,
                            Level level, Instant now) {
  const auto& members = evidence_.members();
  const bool stand_in = stands_in(lock, ahead, others);
  const auto rank = ahead.count();
  const bool owner_handed_over = has_handed_owner_over(lock, others, now);
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto before = rank - (ahead.test(i) ? 1 : 0);
    const bool first = before == 0 || (stand_in && members[i] == lock.owner);
    // The second session would be the fourth beside two lost ones, and lock the operator out.
    const bool room = !crowded_.test(i) && !others.crowded.test(i);
    // A poller that has become the second goes on until the first has a session.
    const bool relieved =
        members[i] == lock.owner ? owner_handed_over : others.polled_ahead.test(i);
    const bool second = before < kPollersPerBmc && (room || (polled_.test(i) && !relieved));
    const bool witness = polled_.test(i) && members[i] == lock.owner &&
                         has_just_fallen_silent(evidence_, lock.owner, now);
    const bool wanted = members[i] != evidence_.self() && (first || second || witness);
    if (wanted && !polled_.test(i)) {
      const auto opens = may_open_at(i, first, others, level, now);
      if (now < opens) {
        next_ = std::min(next_, opens);
        continue;
      }
    }
    polled_[i] = wanted;
    waits_[i] = {};
  }
}

// After the former poller has closed its session. Beats of format level 1 do not tell when that is.
// A BMC's first poller does not wait for ever on hosts that see another line.
Instant BmcRoster::may_open_at(std::size_t bmc, bool first, const Others& others, Level level,
                               Instant now) {
  const auto& timing = evidence_.timing();
  auto& wait = waits_[bmc];
  if (!wait.wanted_since) wait.wanted_since = now;
  const auto overdue = *wait.wanted_since + 2 * disk_silent_after(timing);
  if (others.full.test(bmc)) {
    wait.free_since.reset();
    return first ? overdue : Instant::never();
  }
  if (level < kSecondLevel && !first) return overdue;
  if (!wait.free_since) wait.free_since = now;
  return *wait.free_since + 2 * timing.beat_interval;
}

}  // namespace wardom::core
