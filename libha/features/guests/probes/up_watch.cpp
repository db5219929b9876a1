#include "libha/features/guests/probes/up_watch.hpp"

#include <algorithm>

#include "libha/adapters/host/probes/port_probe.hpp"

namespace wardom::daemon {
namespace {

// A guest that boots is asked often, one that never answers seldom.
constexpr Duration kPauseLeast = std::chrono::seconds{1};
constexpr Duration kPauseMost = std::chrono::seconds{30};

}  // namespace

void UpWatch::look(const core::Member& member, Instant now) {
  const auto& guests = member.own_table().guests;
  const auto rises = [&](const GuestEntry& own) {
    const auto* seen = member.seen_here(own.guest);
    return own.phase == GuestPhase::holding && own.holder == member.incarnation() && !own.up &&
           seen != nullptr && seen->running == core::Running::yes;
  };
  std::erase_if(rising_, [&](const auto& one) {
    return std::none_of(guests.begin(), guests.end(), [&](const GuestEntry& own) {
      return own.guest == one.first && own.generation == one.second.generation && rises(own);
    });
  });
  for (const auto& own : guests) {
    if (!rises(own)) continue;
    auto& rising = rising_.try_emplace(own.guest, Rising{own.generation, now, now}).first->second;
    if (!rising.up && now >= rising.next) ask(own.guest, rising, own.up_when, now);
  }
}

void UpWatch::ask(GuestId guest, Rising& rising, const UpWhen& when, Instant now) {
  const auto runs = now - rising.since;
  rising.next = now + std::clamp<Duration>(runs / 10, kPauseLeast, kPauseMost);
  switch (when.sign) {
    case UpSign::started: return tell(guest);
    case UpSign::lasts:
      rising.next = rising.since + std::chrono::seconds{when.number};
      if (now >= rising.next) tell(guest);
      return;
    case UpSign::agent:
      if (asked_.try_emplace(guest, rising.generation).second) hands_.ask_agent(guest);
      return;
    case UpSign::port:
      return probe_port(io_, when, [this, guest](bool answers) {
        if (answers) tell(guest);
      });
  }
}

void UpWatch::on_agent(GuestId guest, bool answers) {
  const auto asked = asked_.extract(guest);
  const auto rising = rising_.find(guest);
  const bool same = !asked.empty() && rising != rising_.end() &&
                    rising->second.generation == asked.mapped();
  if (answers && same) tell(guest);
}

void UpWatch::tell(GuestId guest) {
  const auto found = rising_.find(guest);
  if (found == rising_.end() || found->second.up) return;
  found->second.up = true;
  hands_.up({guest, found->second.generation});
}

}  // namespace wardom::daemon
