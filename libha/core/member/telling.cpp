// The member's part that decides who tells people of what several hosts see. A host tells of its
// own links itself: the others cannot say whose cable it is. Of another host the decider tells.
#include "libha/core/member/telling.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "libha/core/member/member.hpp"

namespace wardom::core {
namespace {

Event suspected(Presence& told) {
  return std::exchange(told, Presence::gone) == Presence::unknown ? Event::none
                                                                  : Event::host_suspected;
}

Event there(Presence& told) {
  switch (std::exchange(told, Presence::there)) {
    case Presence::gone:
      return Event::host_recovered;
    case Presence::unwatched:
      return Event::daemon_back;
    case Presence::unknown:
    case Presence::there:
      break;
  }
  return Event::none;
}

bool is_heard(HostState state) {
  return state == HostState::alive || state == HostState::mgmt_lost ||
         state == HostState::storage_lost || state == HostState::storage_cut;
}

}  // namespace

bool is_silent(HostState state) {
  return state == HostState::isolated || state == HostState::split || state == HostState::suspect;
}

Event tell(Presence& told, HostState state, bool lasts) {
  switch (state) {
    case HostState::unknown:
      return Event::none;
    case HostState::alive:
    case HostState::mgmt_lost:
    case HostState::storage_lost:
    case HostState::storage_cut:
    case HostState::maintenance:
      return there(told);
    case HostState::isolated:
    case HostState::split:
    case HostState::suspect:
      return lasts && told != Presence::gone ? suspected(told) : Event::none;
    case HostState::dead:
      told = Presence::gone;
      return Event::none;
    case HostState::left:
      told = Presence::unknown;
      return Event::none;
    case HostState::daemon_down:
      break;
  }
  // While a host boots, its keeper is there before its wardomd.
  if (told == Presence::gone) return Event::none;
  const auto before = std::exchange(told, Presence::unwatched);
  return before == Presence::there ? Event::daemon_lost : Event::none;
}

// The decider, as long as it is heard; else the first of those that are.
bool Member::tells_of_others(const LockView& lock, Instant now) const {
  if (lock.mine) return true;
  const auto heard = [&](HostId host) {
    return host != settings_.self &&
           is_heard(judge(evidence_, host, verdict_on(host), reads_ok(now), now).state);
  };
  if (evidence_.has(lock.decider) && heard(lock.decider)) return false;
  return std::none_of(settings_.members.begin(), settings_.members.end(),
                      [&](HostId host) { return host < settings_.self && heard(host); });
}

// What there is to tell now of that member, where it is this host's to tell.
Event Member::event_of(Told& told, HostState state, const LockView& lock, Instant now) const {
  const auto& timing = settings_.timing;
  if (!is_silent(state))
    told.silent_since.reset();
  else if (!told.silent_since)
    told.silent_since = now;
  const bool lasts = told.silent_since &&
                     now - *told.silent_since >= timing.suspect_after + disk_silent_after(timing);
  const Event event = tell(told.presence, state, lasts);
  return event != Event::none && tells_of_others(lock, now) ? event : Event::none;
}

// Somebody hears this host there, and is heard.
bool Member::connected(Link link, Instant now) const {
  return std::any_of(settings_.members.begin(), settings_.members.end(), [&](HostId host) {
    if (host == settings_.self) return false;
    const auto& member = evidence_.of(host);
    const auto& newest = member.beats.newest;
    if (!newest || !member.link_fresh(link, now, settings_.timing)) return false;
    const auto& sees = link == Link::mgmt ? newest->sees_mgmt : newest->sees_storage;
    return !same_members(newest->config_digest, settings_.config_digest) ||
           sees.test(evidence_.index_of(settings_.self));
  });
}

// Only beside the other link: who hears nobody at all may be the last one. And only what lasts: a
// daemon that has just started hears the others on one link first.
void Member::tell_links(Turn& turn) {
  const Instant now = turn.now.at;
  const std::array up{connected(Link::mgmt, now), connected(Link::storage, now)};
  for (std::size_t i = 0; i < kLinks; ++i) {
    auto& told = told_links_[i];
    const bool any = up[0] || up[1];
    if (!any || up[i] != told.lost) {
      told.since.reset();
      continue;
    }
    if (!told.since) told.since = now;
    if (now - *told.since < settings_.timing.suspect_after) continue;
    told = {!up[i], std::nullopt};
    const std::string link = i == 0 ? "management" : "storage";
    turn.note({up[i] ? Severity::notice : Severity::warning,
               "beats",
               settings_.self,
               {},
               {},
               {},
               up[i] ? "the " + link + " link carries heartbeats again"
                     : "the " + link + " link carries no heartbeats to and from this host",
               {},
               up[i] ? Event::link_back : Event::link_lost});
  }
}

}  // namespace wardom::core
