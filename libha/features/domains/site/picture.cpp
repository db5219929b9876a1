#include "libha/features/domains/site/picture.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <tuple>
#include <utility>

#include "libha/core/model/guest_life.hpp"

namespace wardom::site {
namespace {

using Verdicts = std::map<std::pair<HostId, Incarnation>, const Verdict*>;

// Of all domains, since a host may have changed its domain.
Verdicts verdicts_of(const Reader& reader) {
  Verdicts verdicts;
  for (const auto& domain : reader.domains())
    for (const auto& host : domain.hosts)
      if (const auto& decision = host.trace.decision().record)
        for (const auto& verdict : decision->verdicts)
          verdicts.try_emplace({verdict.host, verdict.incarnation}, &verdict);
  return verdicts;
}

HostState state_of(const HostTrace& trace, bool has_verdict) {
  if (trace.pulse() == Pulse::never) return HostState::never_seen;
  if (has_verdict) return HostState::dead;
  if (trace.pulse() == Pulse::checking) return HostState::checking;
  if (trace.pulse() == Pulse::daemon_down) return HostState::daemon_down;
  if (const auto& slot = trace.slot().record; trace.pulse() == Pulse::stands)
    return slot && slot->state == SlotState::left ? HostState::left : HostState::silent;
  const auto& table = trace.table().record;
  return table && table->maintenance && table->maintenance->on ? HostState::maintenance
                                                               : HostState::alive;
}

DomainSeen domain_seen(const TracedDomain& domain, const Verdicts& verdicts) {
  const auto lock = domain.lock();
  const auto& owner = lock.highest.value.owner;
  DomainSeen seen{.config = domain.config, .lock = lock.highest.decided};
  for (const auto& [config, trace] : domain.hosts) {
    const auto found = verdicts.find({config->id, trace.slot().incarnation});
    const auto* verdict = found == verdicts.end() ? nullptr : found->second;
    const auto state = state_of(trace, verdict != nullptr);
    seen.hosts.push_back({config, &trace, state, verdict});
    if (config->id == owner.host && !lock.released && lives(state) &&
        state != HostState::daemon_down && trace.slot().incarnation == owner.incarnation)
      seen.decider = config;
  }
  seen.decision = domain.newest_decision();
  return seen;
}

struct Claim {
  GuestId guest;
  const GuestRecord* record;
  HostSeen* host;

  [[nodiscard]] bool held() const {
    return lives(host->state) && core::is_active(record->phase) &&
           host->trace->slot().incarnation == record->holder;
  }
};

GuestState state_of(const Claim& claim) {
  const auto& record = *claim.record;
  if (record.wanted == Wanted::stopped) return GuestState::stopped;
  if (!claim.held()) return core::is_active(record.phase) ? GuestState::lost : GuestState::given_up;
  if (record.migrates) return GuestState::migrating;
  return record.phase == GuestPhase::holding ? GuestState::running : GuestState::starting;
}

// Of one guest's claims, domain by domain. Two domains that have had the guest count for
// themselves: between them it is who has it now, else who has told of it last.
const Claim& best_of(std::span<const Claim> claims) {
  const Claim* best = &claims.front();
  for (std::size_t i = 0; i < claims.size();) {
    const bool first = i == 0;
    const Claim* theirs = &claims[i];
    for (; i < claims.size() && claims[i].host->config->domain == theirs->host->config->domain; ++i)
      if (theirs->record->rank < claims[i].record->rank) theirs = &claims[i];
    if (first || std::tuple(best->held(), best->record->since) <
                     std::tuple(theirs->held(), theirs->record->since))
      best = theirs;
  }
  return *best;
}

void place_guests(Picture& picture) {
  std::vector<Claim> claims;
  for (auto& domain : picture)
    for (auto& host : domain.hosts)
      if (const auto& table = host.trace->table().record)
        for (const auto& record : table->guests) claims.push_back({record.guest, &record, &host});
  std::ranges::stable_sort(claims, {}, &Claim::guest);
  for (auto from = claims.begin(); from != claims.end();) {
    const auto to = std::find_if(from, claims.end(),
                                 [&](const Claim& one) { return one.guest != from->guest; });
    const auto& best = best_of({from, to});
    auto state = state_of(best);
    // Its source has yielded it, and its target has not recorded the arrival yet.
    if (state == GuestState::given_up && std::any_of(from, to, [](const Claim& one) {
          return one.held() && one.record->phase == GuestPhase::claimed_incoming;
        }))
      state = GuestState::migrating;
    if (best.record->is_protected) best.host->guests.push_back({best.record, state, best.held()});
    from = to;
  }
  for (auto& domain : picture)
    for (auto& host : domain.hosts)
      std::ranges::sort(host.guests, [](const GuestSeen& a, const GuestSeen& b) {
        return a.record->name < b.record->name;
      });
}

}  // namespace

const char* to_text(HostState state) {
  constexpr std::array kWords{"alive",  "maintenance", "daemon-down", "checking",
                              "silent", "dead",        "left",        "never-seen"};
  return kWords.at(static_cast<std::size_t>(state));
}

const char* to_text(GuestState state) {
  constexpr std::array kWords{"running", "stopped", "starting", "migrating", "lost", "given-up"};
  return kWords.at(static_cast<std::size_t>(state));
}

Picture picture_of(const Reader& reader) {
  const auto verdicts = verdicts_of(reader);
  Picture picture;
  for (const auto& domain : reader.domains()) picture.push_back(domain_seen(domain, verdicts));
  place_guests(picture);
  return picture;
}

bool is_settled(const Picture& picture) {
  return std::ranges::none_of(picture, [](const DomainSeen& domain) {
    return std::ranges::contains(domain.hosts, HostState::checking, &HostSeen::state);
  });
}

}  // namespace wardom::site
