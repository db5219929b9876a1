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
      std::ranges::contains(decision->ceded, record.guest, &CededGuest::guest))
    return true;
  return std::ranges::any_of(reader.domains(), [&](const TracedDomain& other) {
    const auto* taken = taken_by(other, record.guest, domain.config->id);
    // A claim that was open when its domain died has a later generation than what was taken.
    return taken != nullptr &&
           (taken->generation >= std::get<Generation>(record.rank) ||
            (record.phase != GuestPhase::holding && record.phase != GuestPhase::yielded));
  });
}

struct DomainTable {
  const HostConfig* config;  // nullptr: the host was removed
  const KeptCell<TableRecord>* cell;
};

std::vector<DomainTable> tables_of(const TracedDomain& domain) {
  std::vector<DomainTable> tables;
  tables.reserve(domain.hosts.size() + domain.removed.size());
  for (const auto& [config, trace] : domain.hosts) tables.push_back({config, &trace.table()});
  for (const auto& [host, trace] : domain.removed) tables.push_back({nullptr, &trace.table()});
  return tables;
}

std::optional<ForeignOwner> owner_in(const Reader& reader, const TracedDomain& domain,
                                     GuestId guest) {
  if (const auto* taken = taken_by(domain, guest); taken != nullptr && !taken->here)
    return ForeignOwner{domain.config};
  const GuestRecord* newest = nullptr;
  ForeignOwner owner{domain.config};
  for (const auto& [config, cell] : tables_of(domain)) {
    const auto& table = cell->record;
    if (!table) continue;
    const auto found = std::ranges::find(table->guests, guest, &GuestRecord::guest);
    if (found == table->guests.end() || (newest != nullptr && found->rank <= newest->rank))
      continue;
    newest = owner.record = &*found;
    owner.host = config;
  }
  if (newest == nullptr || !newest->is_protected || has_passed_on(reader, domain, *newest))
    return std::nullopt;
  return owner;
}

}  // namespace

Result<std::optional<ForeignOwner>> foreign_owner(const Reader& reader, DomainId own,
                                                  GuestId guest) {
  std::string unread;
  for (const auto& domain : reader.domains()) {
    if (domain.config->id == own) continue;
    if (const auto owner = owner_in(reader, domain, guest)) return owner;
    for (const auto& [config, cell] : tables_of(domain))
      if (!cell->record && cell->state != wire::ExtentState::empty)
        unread = config != nullptr ? config->name : "a removed host of " + domain.config->name;
  }
  if (!unread.empty())
    return failure("the table of " + unread +
                   " cannot be read; `wardomctl volume check` says more");
  return std::optional<ForeignOwner>{};
}

std::optional<ForeignOwner> foreign_user(const Reader& reader, DomainId own, GuestId guest,
                                         const ImageIds& images, bool both_ways) {
  const auto clashes = [&](const GuestRecord& record) {
    if (record.guest == guest || !images.may_meet(record.images)) return false;
    const auto theirs = ImageIds::parse(record.images);
    return images.writes_into(theirs) || (both_ways && theirs.writes_into(images));
  };
  for (const auto& domain : reader.domains()) {
    if (domain.config->id == own || images.ids.empty()) continue;
    for (const auto& [config, cell] : tables_of(domain)) {
      if (!cell->record) continue;
      for (const auto& record : cell->record->guests)
        if (clashes(record))
          if (const auto owner = owner_in(reader, domain, record.guest);
              owner && owner->record == &record)
            return owner;
    }
  }
  return std::nullopt;
}

}  // namespace wardom::site
