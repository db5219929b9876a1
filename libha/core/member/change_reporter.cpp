#include "libha/core/member/change_reporter.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include "libha/core/base/host_text.hpp"
#include "libha/core/member/member_status.hpp"
#include "libha/core/model/host_note.hpp"

namespace wardom::core {
namespace {

bool is_heard(HostState state) {
  return state == HostState::alive || state == HostState::mgmt_lost ||
         state == HostState::storage_lost || state == HostState::storage_cut;
}

}  // namespace

ChangeReporter::ChangeReporter(const MemberSettings& settings, const Evidence& evidence,
                               const Board& board, const OwnLease& lease,
                               const VolumePoller& volume, const Election& election)
    : settings_(settings),
      evidence_(evidence),
      board_(board),
      lease_(lease),
      volume_(volume),
      election_(election),
      hosts_(settings.members.size()) {}

void ChangeReporter::report_hosts(Turn& turn) {
  const Instant now = turn.now.at;
  const bool reads_ok = volume_.reads_ok(now);
  for (std::size_t i = 0; i < settings_.members.size(); ++i) {
    const HostId host = settings_.members[i];
    auto& reported = hosts_[i];
    const auto judged = judge_member(host, evidence_, board_, lease_, reads_ok, now);
    const Event event = event_for(reported, judged.state, now);
    const bool changed = reported.state != judged.state &&
                         (judged.state != HostState::unknown || !volume_.catching_up(now));
    if (!changed && event == Event::none) continue;
    const std::string before = changed ? to_text(reported.state) + std::string(" -> ") : "still ";
    if (changed) reported.state = judged.state;
    turn.note(host_note(judged.state == HostState::alive ? Severity::notice : Severity::warning,
                        "judge", host, before + to_text(judged.state) + ": " + judged.because(),
                        event));
  }
}

// The event that this host has to raise now about a member in that state.
Event ChangeReporter::event_for(ReportedHost& reported, HostState state, Instant now) const {
  const auto& timing = settings_.timing;
  // From the start of a keeper until that of its wardomd, which waits for the network and libvirt.
  constexpr Duration kBootEndsWithin = std::chrono::minutes{5};
  const bool boots = reported.presence == Presence::left && state == HostState::daemon_down;
  if (!is_silent(state) && !boots)
    reported.silent_since.reset();
  else if (!reported.silent_since)
    reported.silent_since = now;
  const auto confirmed_after =
      boots ? kBootEndsWithin : timing.suspect_after + disk_silent_after(timing);
  const bool lasts = reported.silent_since && now - *reported.silent_since >= confirmed_after;
  const Event event = tell(reported.presence, state, lasts);
  return event != Event::none && raises_host_events(now) ? event : Event::none;
}

// The decider does, as long as it is heard; else the host with the lowest id that is.
bool ChangeReporter::raises_host_events(Instant now) const {
  const auto& lock = election_.last_view();
  if (lock.mine) return true;
  const bool reads_ok = volume_.reads_ok(now);
  const auto heard = [&](HostId host) {
    return host != settings_.self &&
           is_heard(judge_member(host, evidence_, board_, lease_, reads_ok, now).state);
  };
  if (evidence_.has(lock.decider) && heard(lock.decider)) return false;
  return std::ranges::none_of(settings_.members,
                              [&](HostId host) { return host < settings_.self && heard(host); });
}

// Some host is heard on that link, and hears this one there.
bool ChangeReporter::connected(Link link, Instant now) const {
  return std::ranges::any_of(settings_.members, [&](HostId host) {
    if (host == settings_.self) return false;
    const auto& member = evidence_.of(host);
    const auto& newest = member.beats.newest;
    if (!newest || !member.link_fresh(link, now, settings_.timing)) return false;
    const auto& sees = link == Link::mgmt ? newest->sees_mgmt : newest->sees_storage;
    return !same_members(newest->config_digest, settings_.config_digest) ||
           sees.test(evidence_.index_of(settings_.self));
  });
}

// A link is reported only while the other one works: a host that hears nobody may be the last one
// running. And only if the change lasts: a daemon that has just started hears one link first.
void ChangeReporter::report_links(Turn& turn) {
  const Instant now = turn.now.at;
  const std::array up{connected(Link::mgmt, now), connected(Link::storage, now)};
  const bool any_up = up[0] || up[1];
  for (std::size_t i = 0; i < kLinks; ++i) {
    auto& reported = links_[i];
    if (!any_up || up[i] != reported.lost) {
      reported.differs_since.reset();
      continue;
    }
    if (!reported.differs_since) reported.differs_since = now;
    if (now - *reported.differs_since < settings_.timing.suspect_after) continue;
    reported = {!up[i], std::nullopt};
    const std::string link = i == 0 ? "management" : "storage";
    turn.note(host_note(up[i] ? Severity::notice : Severity::warning, "beats", settings_.self,
                        up[i] ? "the " + link + " link carries heartbeats again"
                              : "the " + link + " link carries no heartbeats to and from this host",
                        up[i] ? Event::link_back : Event::link_lost));
  }
}

void ChangeReporter::report_decider(const Candidacy& own, Turn& turn) {
  const auto& lock = election_.last_view();
  if (decider_ == lock.decider && (lock.decider == kNoHost || version_ == lock.version)) return;
  decider_ = lock.decider;
  version_ = lock.version;
  turn.note(host_note(Severity::notice, "lock", lock.decider,
                      lock.decider == kNoHost
                          ? "nobody decides: " + election_.why_no_decider(own, turn.now.at)
                          : host_text(lock.decider) + " owns the domain lock, version " +
                                std::to_string(lock.version.value),
                      lock.mine ? Event::lock_moved : Event::none));
}

void ChangeReporter::report_volume(Turn& turn) {
  const bool ok = volume_.reads_ok(turn.now.at) || volume_.catching_up(turn.now.at);
  if (ok == volume_ok_ || (!ok && !volume_.has_read_slots())) return;
  volume_ok_ = ok;
  turn.note(host_note(
      ok ? Severity::notice : Severity::error, "disk", settings_.self,
      ok ? "the state volume answers again" : "reads of the state volume do not complete here",
      ok ? Event::storage_back : Event::storage_lost));
}

}  // namespace wardom::core
