#include "libha/features/domains/site/owners.hpp"

#include <algorithm>
#include <tuple>

namespace wardom::site {
namespace {

// nullptr: the domain has not taken the guest over.
const TakenGuest* taken_by(const TracedDomain& domain, GuestId guest, DomainId from = {}) {
  const auto* decision = domain.newest_decision();
  if (decision == nullptr) return nullptr;
  for (const auto& takeover : decision->takeovers)
    if (const auto found = std::ranges::find(takeover.guests, guest, &TakenGuest::guest);
        takeover.stands && found != takeover.guests.end() &&
        (from == DomainId{} || takeover.domain == from))
      return &*found;
  return nullptr;
}

// The record stays in its table after a guardian has taken the guest.
bool has_passed_on(const Reader& reader, const TracedDomain& domain, const GuestRecord& record) {
  const auto* decision = domain.newest_decision();
  if (decision != nullptr &&
      std::ranges::count(decision->ceded, record.guest, &CededGuest::guest) != 0)
    return true;
  return std::ranges::any_of(reader.domains(), [&](const TracedDomain& other) {
    const auto* taken = taken_by(other, record.guest, domain.config->id);
    // A claim that was open when its domain died has a later generation than what was taken.
    return taken != nullptr &&
           (taken->generation >= std::get<Generation>(record.rank) ||
            (record.phase != GuestPhase::holding && record.phase != GuestPhase::yielded));
  });
}

std::optional<ForeignOwner> owner_in(const Reader& reader, const TracedDomain& domain,
                                     GuestId guest) {
  if (const auto* taken = taken_by(domain, guest); taken != nullptr && !taken->here)
    return ForeignOwner{domain.config};
  const GuestRecord* newest = nullptr;
  ForeignOwner owner{domain.config};
  for (const auto& [config, trace] : domain.hosts) {
    const auto& table = trace.table().record;
    if (!table) continue;
    const auto found = std::ranges::find(table->guests, guest, &GuestRecord::guest);
    if (found == table->guests.end() || (newest != nullptr && found->rank <= newest->rank))
      continue;
    newest = &*found;
    owner.host = config;
  }
  if (newest == nullptr || !newest->is_protected || has_passed_on(reader, domain, *newest))
    return std::nullopt;
  return owner;
}

}  // namespace

Result<std::optional<ForeignOwner>> foreign_owner(const Reader& reader, DomainId own,
                                                  GuestId guest) {
  const HostConfig* unread = nullptr;
  for (const auto& domain : reader.domains()) {
    if (domain.config->id == own) continue;
    if (const auto owner = owner_in(reader, domain, guest)) return owner;
    for (const auto& [config, trace] : domain.hosts)
      if (!trace.table().record && trace.table().state != wire::ExtentState::empty) unread = config;
  }
  if (unread != nullptr)
    return failure("the table of " + unread->name +
                   " cannot be read; `wardomctl volume check` says more");
  return std::optional<ForeignOwner>{};
}

}  // namespace wardom::site
