#include "libha/features/domains/site/whereabouts.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <map>
#include <utility>

#include "libha/core/model/guest_life.hpp"
#include "libha/features/domains/site/owners.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::site {
namespace {

using Holder = Whereabouts::Holder;

// Each with the host whose record of it is the latest.
std::map<GuestId, HostId> guests_called(const Reader& reader, const std::string& name) {
  std::map<GuestId, HostId> found;
  std::map<GuestId, WallTime> since;
  for (const auto& domain : reader.domains())
    for (const auto& [config, trace] : domain.hosts) {
      const auto& table = trace.table().record;
      if (!table) continue;
      for (const auto& record : table->guests)
        if (record.is_protected && (record.name == name || to_uuid(record.guest) == name) &&
            record.since >= since[record.guest]) {
          since[record.guest] = record.since;
          found[record.guest] = config->id;
        }
    }
  return found;
}

Result<wire::CellView> read_cell(CellSource& source, Cell cell) {
  BOOST_OUTCOME_TRY(auto views, source.read(std::vector{cell}));
  return std::move(views.front());
}

Result<GuestEntry> read_entry(CellSource& source, HostId host, GuestId guest) {
  BOOST_OUTCOME_TRY(const auto view, read_cell(source, wire::table_cell(host)));
  BOOST_OUTCOME_TRY(auto table, wire::TablePacker().decode(view.payload, view.level));
  const auto found = std::ranges::find(table.guests, guest, &GuestEntry::guest);
  if (found == table.guests.end()) return failure("it has just left its host; try again");
  return std::move(*found);
}

bool has_verdict(const Reader& reader, const Whereabouts& found) {
  const auto domain = std::ranges::find(reader.domains(), found.domain, &TracedDomain::config);
  const auto* decision = domain->newest_decision();
  return decision != nullptr && std::ranges::any_of(decision->verdicts, [&](const Verdict& one) {
           return one.host == found.host->id && one.incarnation.number >= found.entry.holder.number;
         });
}

Result<Holder> watch_holder(CellSource& source, const Whereabouts& found,
                            const std::function<bool()>& pause) {
  const auto slot = wire::slot_cell(found.host->id);
  BOOST_OUTCOME_TRY(const auto first, read_cell(source, slot));
  while (first.incarnation == found.entry.holder && pause()) {
    BOOST_OUTCOME_TRY(const auto next, read_cell(source, slot));
    if (next.incarnation == first.incarnation && next.sequence > first.sequence)
      return Holder::lives;
  }
  return Holder::silent;
}

}  // namespace

Result<std::vector<Whereabouts>> find_whereabouts(Reader& reader, CellSource& source, DomainId own,
                                                  const std::string& guest,
                                                  const std::function<bool()>& pause) {
  BOOST_OUTCOME_TRY(reader.read_records(source));
  std::vector<Whereabouts> all;
  for (const auto& [id, recorder] : guests_called(reader, guest)) {
    BOOST_OUTCOME_TRY(const auto owner, foreign_owner(reader, own, id));
    if (!owner) continue;
    const auto* host = owner->host;
    BOOST_OUTCOME_TRY(auto entry, read_entry(source, host != nullptr ? host->id : recorder, id));
    all.push_back({owner->domain, host, Holder::none, std::move(entry)});
  }
  if (all.size() != 1 || all.front().host == nullptr || !core::is_active(all.front().entry.phase))
    return all;
  auto& found = all.front();
  BOOST_OUTCOME_TRY(found.holder, has_verdict(reader, found) ? Result<Holder>(Holder::dead)
                                                             : watch_holder(source, found, pause));
  return all;
}

}  // namespace wardom::site
