#include "libha/admin/setup/used_slots.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::setup {
namespace {

// The newest verdict on a host covers its earlier boots.
bool has_verdict(const disk::Survey& records, HostId host, const Incarnation& incarnation) {
  const auto covers = [&](const Verdict& verdict) {
    return verdict.host == host &&
           (verdict.incarnation == incarnation || verdict.incarnation.number > incarnation.number);
  };
  return std::ranges::any_of(records.decisions, [&](const auto& decision) {
    return decision.record && std::ranges::any_of(decision.record->verdicts, covers);
  });
}

bool is_member(const Ballot& ballot, HostId host) {
  return std::ranges::any_of(ballot.value.directory, [&](const Proposer& one) {
    return one.host == host && !one.guardian;
  });
}

// Its domain has retired it and not admitted it again, so no later boot of it gets a guest, or a
// verdict.
bool is_removed(const disk::Survey& records, HostId host, DomainId domain) {
  if (!has_retirement(records, host)) return false;
  const Ballot* newest = nullptr;
  for (const auto& [view, ballot] : records.ballots)
    if (ballot && view.domain == domain && is_member(*ballot, view.writer) &&
        (newest == nullptr || newest->decided < ballot->decided))
      newest = &*ballot;
  return newest != nullptr && !is_member(*newest, host);
}

// For each host the name of one guest that it holds, and that no host has claimed since.
std::map<HostId, std::string> held_guests(const disk::Survey& records) {
  std::map<HostId, std::string> held;
  for (const auto& [guest, newest] : newest_records(records))
    if (newest.entry->phase == GuestPhase::holding) held.emplace(newest.host, newest.entry->name);
  return held;
}

// Empty: the id stays with the host that has written the slot, or is another domain's business.
std::string how_id_is_lost(const Config& config, const HostConfig& self, const UsedSlot& slot) {
  const auto* heir = config.find_host(HostId{slot.id});
  const bool is_here = slot.domain == 0 || slot.domain == self.domain.value;
  if (heir == nullptr) return is_here ? "lacks its id" : "";
  if (slot.domain != 0 && slot.domain != heir->domain.value)
    return is_here || heir->domain == self.domain ? "has its id in another domain" : "";
  // With a new name alone it is renamed, and with a new machine id alone reinstalled.
  if (heir->id == self.id && !slot.name.empty() && slot.name != self.name && !slot.is_own)
    return "gives its id to " + self.name + ", another machine";
  return {};
}

}  // namespace

bool has_retirement(const disk::Survey& records, HostId host) {
  return std::ranges::any_of(records.decisions, [&](const auto& decision) {
    return decision.record &&
           std::ranges::contains(decision.record->retirements, host, &Retirement::host);
  });
}

std::map<GuestId, NewestRecord> newest_records(const disk::Survey& records) {
  std::map<GuestId, NewestRecord> newest;
  for (const auto& table : records.tables)
    if (table.record)
      for (const auto& entry : table.record->guests) {
        if (core::never_held(entry) || entry.phase == GuestPhase::claimed_incoming) continue;
        if (auto& known = newest[entry.guest];
            known.entry == nullptr || core::recorded_by(*known.entry) < core::recorded_by(entry))
          known = {table.view.writer, &entry};
      }
  return newest;
}

std::vector<UsedSlot> used_slots_in(const disk::Survey& records, const Bits128& machine) {
  auto guests = held_guests(records);
  std::vector<UsedSlot> slots;
  for (const auto& [view, record] : records.slots) {
    auto& slot = slots.emplace_back();
    slot.id = static_cast<std::uint16_t>(view.cell.index);
    slot.domain = view.domain.value;
    slot.guest = guests[HostId{slot.id}];
    slot.is_unreadable = !record || std::ranges::any_of(records.tables, [&](const auto& table) {
      return !table.record && table.view.cell.index == slot.id;
    });
    if (!record) continue;
    slot.name = record->host_name;
    slot.has_left = record->state == SlotState::left;
    slot.is_dead = has_verdict(records, HostId{slot.id}, view.incarnation) ||
                   is_removed(records, HostId{slot.id}, view.domain);
    slot.is_own = record->machine_id == machine;
  }
  return slots;
}

std::string why_id_is_needed(const UsedSlot& slot) {
  if (slot.is_unreadable) return "has records that cannot be read (see `wardomctl volume check`)";
  if (!slot.guest.empty()) return "owns guest " + input::printable(slot.guest);
  return slot.may_be_running() ? "has neither left nor been proved dead" : "";
}

std::vector<std::string> hosts_left_behind(const Config& config, const HostConfig& self,
                                           const std::vector<UsedSlot>& slots) {
  std::vector<std::string> refusals;
  for (const auto& slot : slots) {
    // One that was removed long ago still has the table with which it died.
    if (slot.is_dead) continue;
    const auto how = how_id_is_lost(config, self, slot);
    const auto why = why_id_is_needed(slot);
    if (how.empty() || why.empty()) continue;
    refusals.push_back("by the state volume, host " + std::to_string(slot.id));
    refusals.back()
        .append(slot.name.empty() ? " " : " (" + input::printable(slot.name) + ") ")
        .append(why)
        .append(", but wardom.toml ")
        .append(how)
        .append("; put its entry back, and follow \"Remove a host\" in hosts.md");
  }
  return refusals;
}

}  // namespace wardom::setup
