// The life of a protected guest on one host: the one place where its phases are decided.
//
//   phase             means                                         goes to
//   assigned          the decider's word stands, nothing claimed    claimed, claimed_incoming
//   claimed           own table says so; all others were not read   starting, refused
//   starting          all claims read, the start is ordered         holding, refused
//   holding           the guest is this host's, running or not      yielded
//   claimed_incoming  it arrives here live, and is paused until     holding, refused
//                     who has sent it has yielded it (migrator.hpp)
//   yielded           the owner gave the guest up: no QEMU of it    (end)
//                     exists here; wanted, it is assigned anew
//   refused           the start is settled: no QEMU of it exists    (end)
#pragma once

#include <optional>
#include <string_view>

#include "libha/core/model/records.hpp"

namespace wardom::core {

// The host may be running the guest, or may start it.
constexpr bool is_active(GuestPhase phase) {
  switch (phase) {
    case GuestPhase::claimed:
    case GuestPhase::starting:
    case GuestPhase::holding:
    case GuestPhase::claimed_incoming:
      return true;
    case GuestPhase::assigned:
    case GuestPhase::yielded:
    case GuestPhase::refused:
      return false;
  }
  return true;
}

constexpr bool may_follow(GuestPhase from, GuestPhase to) {
  switch (from) {
    case GuestPhase::assigned:
      return to == GuestPhase::claimed || to == GuestPhase::claimed_incoming;
    case GuestPhase::claimed:
      return to == GuestPhase::starting || to == GuestPhase::holding || to == GuestPhase::refused;
    case GuestPhase::starting:
      return to == GuestPhase::holding || to == GuestPhase::refused;
    case GuestPhase::holding:
      return to == GuestPhase::yielded;
    case GuestPhase::claimed_incoming:
      return to == GuestPhase::holding || to == GuestPhase::refused;
    case GuestPhase::yielded:
    case GuestPhase::refused:
      return false;
  }
  return false;
}

// Never this host's, as far as this entry says.
constexpr bool never_held(const GuestEntry& entry) {
  return entry.phase == GuestPhase::assigned ||
         (entry.phase == GuestPhase::refused && entry.held_before == Generation{});
}

// What the entry records is as new as this: a refusal adds nothing to what was there before it.
constexpr Generation recorded_by(const GuestEntry& entry) {
  const bool before = entry.phase == GuestPhase::refused && entry.held_before != Generation{};
  return before ? entry.held_before : entry.generation;
}

// By which generation its host has had the guest, as far as this entry says; 0: never. A claim is
// made with what was known before all was read, and neither it nor a refusal adds anything to that.
constexpr Generation had_by(const GuestEntry& entry) {
  switch (entry.phase) {
    case GuestPhase::assigned:
    case GuestPhase::claimed:
    case GuestPhase::starting:
    case GuestPhase::refused:
      return entry.held_before;
    case GuestPhase::holding:
    case GuestPhase::yielded:
    case GuestPhase::claimed_incoming:
      return entry.generation;
  }
  return {};
}

// Nothing of it is here, and nothing that could be started anywhere.
inline bool records_nothing(const GuestEntry& entry) {
  return !is_active(entry.phase) && entry.xml.empty();
}

// Its protection has ended (decision 0003): such a yield, or a refusal in its place.
inline bool is_tombstone(const GuestEntry& entry) {
  return records_nothing(entry) && !never_held(entry);
}

// Its source offers it for that migration, or has sent it.
inline bool is_handed_to(const GuestEntry& entry, HostId target, Generation generation) {
  return entry.phase != GuestPhase::claimed_incoming && entry.hand_over &&
         entry.hand_over->other == target && entry.hand_over->generation == generation;
}
// All of it has arrived at `hand_over->other`, and nothing of it is left here.
inline bool is_sent(const GuestEntry& entry) {
  return entry.phase == GuestPhase::yielded && entry.hand_over && entry.hand_over->done;
}

// nullptr: that host takes in no copy of the guest from another domain.
inline const IncomingCopy* open_copy(const HostTable& table, GuestId guest) {
  for (const auto& copy : table.incoming)
    if (copy.guest == guest && copy.is_open()) return &copy;
  return nullptr;
}

// Such a fence of its holder lets the guest start elsewhere. Pacemaker's guests need a verdict.
bool is_ended_by(const GuestEntry& entry, const StorageFence& fence);

const char* to_text(GuestPhase phase);
const char* to_text(IsolationResponse response);
// nullopt: no such word.
std::optional<IsolationResponse> isolation_response(std::string_view word);

}  // namespace wardom::core
