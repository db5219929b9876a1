#include "libha/features/health/bmc/ipmi_log.hpp"

#include <freeipmi/freeipmi.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

constexpr std::size_t kSelEntryBytes = 16;
constexpr std::size_t kSelEntriesPerRead = 128;
constexpr std::uint32_t kFirstSelEntry = 0;
constexpr std::uint32_t kLastSelEntry = 0xFFFF;
// Up to here a timestamp counts from the BMC's start (IPMI 2.0, section 37.1).
constexpr std::uint32_t kLastRelativeTime = 0x20000000;

// IPMI 2.0, section 32.1.
struct SelEntry {
  IpmiBytes bytes;
  std::uint32_t next{kLastSelEntry};
  bool old{false};

  std::uint32_t id() const { return number_at(bytes, 0, 2); }
  bool is_event() const { return bytes[2] == IPMI_SEL_RECORD_TYPE_SYSTEM_EVENT_RECORD; }
  std::uint32_t time() const { return number_at(bytes, 3, 4); }
  bool has_date() const { return time() > kLastRelativeTime && time() != 0xFFFFFFFF; }
  std::uint8_t generator() const { return bytes[7]; }
  SensorKind kind() const { return {bytes[10], static_cast<std::uint8_t>(bytes[12] & 0x7F)}; }
  std::uint8_t sensor() const { return bytes[11]; }
  bool is_deassertion() const { return (bytes[12] & 0x80) != 0; }
  unsigned offset() const { return bytes[13] & 0x0FU; }
  // A BMC may number its entries anew.
  bool has_content_of(const SelEntry& other) const {
    return std::equal(bytes.begin() + 2, bytes.end(), other.bytes.begin() + 2);
  }
  bool ends(const SelEntry& other) const {
    return is_event() && is_deassertion() && generator() == other.generator() &&
           sensor() == other.sensor() && offset() == other.offset();
  }
};

std::optional<SelEntry> sel_entry(IpmiLink& link, std::uint32_t id) {
  if (link.has_ended()) return std::nullopt;
  const auto low = static_cast<std::uint8_t>(id);
  const auto high = static_cast<std::uint8_t>(id >> 8U);
  const auto answer =
      link.ask(IPMI_NET_FN_STORAGE_RQ, {IPMI_CMD_GET_SEL_ENTRY, 0, 0, low, high, 0, 0xFF},
               2 + kSelEntryBytes);
  if (!answer) return std::nullopt;
  return SelEntry{IpmiBytes(answer->begin() + 2, answer->begin() + 2 + kSelEntryBytes),
                  number_at(*answer, 0, 2)};
}

std::vector<SelEntry> sel_entries_from(IpmiLink& link, std::uint32_t id) {
  std::vector<SelEntry> entries;
  while (id != kLastSelEntry && entries.size() < kSelEntriesPerRead) {
    auto entry = sel_entry(link, id);
    if (!entry || std::ranges::contains(entries, entry->id(), &SelEntry::id)) break;
    id = entry->next;
    entries.push_back(std::move(*entry));
  }
  return entries;
}

// The newest entries, oldest first. Only forward links are certain, but ids are mostly consecutive.
std::vector<SelEntry> sel_tail(IpmiLink& link, const SelEntry& last, std::uint32_t count) {
  if (count <= kSelEntriesPerRead) return sel_entries_from(link, kFirstSelEntry);
  std::vector<SelEntry> entries{last};
  while (entries.size() < kSelEntriesPerRead && entries.back().id() > 1) {
    auto before = sel_entry(link, entries.back().id() - 1);
    if (!before || before->next != entries.back().id()) break;
    entries.push_back(std::move(*before));
  }
  std::reverse(entries.begin(), entries.end());
  return entries;
}

// The position is lost: the log was cleared, has wrapped, or is another BMC's.
void tell_old_from_new(std::vector<SelEntry>& entries, const SelEntry& known, bool cleared) {
  const auto same = std::find_if(entries.rbegin(), entries.rend(), [&](const SelEntry& entry) {
    return entry.has_content_of(known);
  });
  if (same != entries.rend()) {
    entries.erase(entries.begin(), same.base());
    return;
  }
  for (auto& entry : entries)
    entry.old = entry.has_date() && known.has_date() ? entry.time() <= known.time() : !cleared;
}

void report_entries(const std::vector<SelEntry>& entries, const IpmiSensors& sensors,
                    core::Sample& sample) {
  for (auto entry = entries.begin(); entry != entries.end(); ++entry) {
    if (!entry->is_event() || entry->is_deassertion()) continue;
    const auto name = sensors.name_of(entry->generator(), entry->sensor(), entry->kind().type);
    const auto meaning = meaning_of_state(entry->kind(), entry->offset(), name);
    if (!meaning) continue;
    // An error has happened, whatever follows. A state that has ended is no news.
    if (meaning->fault == core::FaultKind::other &&
        (entry->old || std::any_of(entry, entries.end(),
                                   [&](const SelEntry& later) { return later.ends(*entry); })))
      continue;
    sample.events.push_back(
        {.component = meaning->component,
         .part = name,
         .kind = meaning->fault,
         .id = "sel-" + digest(std::string(entry->bytes.begin(), entry->bytes.end())),
         .text = clean_text((name.empty() ? "" : name + ": ") + meaning->text, kMaxEvidenceBytes),
         .old = entry->old});
  }
}

}  // namespace

IpmiLog::IpmiLog(std::filesystem::path position_file) : position_file_(std::move(position_file)) {
  std::istringstream text(read_state(position_file_));
  Position stored;
  if (!(text >> stored.entries >> stored.erased_at)) return;
  for (unsigned byte = 0; text >> byte;) stored.last.push_back(static_cast<std::uint8_t>(byte));
  if (stored.last.size() == (stored.entries == 0 ? 0 : kSelEntryBytes))
    position_ = std::move(stored);
}

void IpmiLog::move_to(Position position) {
  if (position_ && position_->last == position.last) return;
  auto text = std::to_string(position.entries) + ' ' + std::to_string(position.erased_at);
  for (const auto byte : position.last) text += ' ' + std::to_string(byte);
  write_state(position_file_, text + '\n');
  position_ = std::move(position);
}

void IpmiLog::read(IpmiLink& link, const IpmiSensors& sensors, core::Sample& sample) {
  constexpr std::size_t kInfoBytes = 14;
  const auto info = link.ask(IPMI_NET_FN_STORAGE_RQ, {IPMI_CMD_GET_SEL_INFO}, kInfoBytes);
  if (!info) return;
  if ((info->at(kInfoBytes - 1) & 0x80) != 0 && number_at(*info, 3, 2) < kSelEntryBytes)
    sample.parts.push_back({.component = core::Component::bmc,
                            .name = "event log",
                            .condition = core::Condition::warning,
                            .says = "it is full and has dropped entries; clear it"});
  Position now{.entries = number_at(*info, 1, 2), .erased_at = number_at(*info, 9, 4)};
  if (now.entries == 0) return move_to(now);
  const auto last = sel_entry(link, kLastSelEntry);
  if (!last || (position_ && position_->last == last->bytes)) return;

  std::vector<SelEntry> entries;
  now.last = last->bytes;
  if (!position_) {
    entries = sel_tail(link, *last, now.entries);
    for (auto& entry : entries) entry.old = true;
  } else if (position_->last.empty()) {
    entries = sel_tail(link, *last, now.entries);
    if (link.has_ended()) return;
  } else {
    const SelEntry known{position_->last};
    const auto found = sel_entry(link, known.id());
    if (found && found->bytes == known.bytes) {
      entries = sel_entries_from(link, found->next);
      if (entries.empty()) return;
    } else {
      entries = sel_tail(link, *last, now.entries);
      if (link.has_ended()) return;
      tell_old_from_new(entries, known,
                        now.erased_at != position_->erased_at || now.entries < position_->entries);
    }
  }
  if (position_ && !entries.empty()) now.last = entries.back().bytes;
  report_entries(entries, sensors, sample);
  move_to(std::move(now));
}

}  // namespace wardom::health_bmc
