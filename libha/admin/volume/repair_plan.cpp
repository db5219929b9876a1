#include "libha/admin/volume/repair_plan.hpp"

#include <algorithm>
#include <utility>

#include "libha/adapters/volume/disk/twin_writer.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/ballot_head.hpp"
#include "libha/wire/decision.hpp"
#include "libha/wire/slot.hpp"
#include "libha/wire/table.hpp"

namespace wardom::volume_admin {
namespace {

using disk::Look;
using wire::ExtentState;

bool is_intact(const Look& look) {
  return look.fault.empty() && look.extent.state == ExtentState::valid;
}

const Look* newest_intact(const Extents& extents) {
  const Look* best = nullptr;
  for (const auto& look : extents)
    if (is_intact(look) && (best == nullptr || look.last_write > best->last_write)) best = &look;
  return best;
}

// Far above every sequence that a host may have read of the lost write.
Sequence sequence_above(const Extents& extents) {
  Sequence highest;
  for (const auto& look : extents) highest = std::max(highest, look.last_write);
  return Sequence{highest.value + disk::kUnknownSequenceGap};
}

// As any cell of the host shows it.
DomainId known_domain(const disk::VolumeFile& volume, HostId host) {
  for (const auto& cell :
       {wire::slot_cell(host), wire::decision_cell(host), wire::table_cell(host)})
    for (const auto& look : read_extents(volume, cell))
      if (is_intact(look)) return look.extent.head.domain;
  return {};
}

// The newest in the host's cells, or a later one that only a verdict still names.
Incarnation known_incarnation(const disk::VolumeFile& volume, const disk::Survey& survey,
                              HostId host) {
  auto newest = newest_incarnation(volume, host);
  for (const auto& [view, decision] : survey.decisions) {
    if (!decision) continue;
    for (const auto& verdict : decision->verdicts)
      if (verdict.host == host && verdict.incarnation.number > newest.number)
        newest = verdict.incarnation;
  }
  return newest;
}

// The highest format level of any decision: every host can read it.
Level decided_level(const disk::Survey& survey) {
  Level highest = wire::spoken_levels().oldest;
  for (const auto& [view, decision] : survey.decisions)
    if (decision) highest = std::max(highest, view.level);
  return highest;
}

// A ballot whose body is of another write or fails its check. The body holds only the directory of
// the proposed value; the rest is in the head.
struct TornBallot {
  Ballot ballot;   // without that value
  bool cut_short;  // the body is another write's: this one never ended, so nobody relied on it
};

std::optional<TornBallot> torn_ballot(const disk::VolumeFile& volume, const Look& look) {
  if (look.extent.state != ExtentState::torn || look.extent.head.sequence == Sequence{})
    return std::nullopt;
  disk::Buffer block(wire::kBlockBytes);
  if (!volume.io()->read(look.offset, block.bytes())) return std::nullopt;
  const wire::View bytes = block.bytes();
  wire::Reader body(bytes.subspan(wire::kHeadBytes));
  const bool cut_short = Sequence{body.u64()} != look.extent.head.sequence;
  auto ballot = wire::decode_ballot_head(bytes.subspan(wire::kHeadFieldBytes, wire::kHeadPayload),
                                         look.extent.head.level);
  if (!ballot) return std::nullopt;
  return TornBallot{ballot.value(), cut_short};
}

struct Content {
  wire::Head head;
  wire::Bytes payload;
  std::string description;
};

Content copy_of(const Look& intact) {
  return {intact.extent.head, intact.extent.payload,
          "a copy of the newest write that is whole, sequence " +
              std::to_string(intact.last_write.value)};
}

// What a host has promised or proposed for the lock is never taken back: neither to zeros, nor to
// an older number where a newer one can be read. nullopt: it cannot be determined.
std::optional<Content> ballot_content(const disk::VolumeFile& volume, const Extents& extents) {
  const Look* const good = newest_intact(extents);
  for (const auto& look : extents) {
    if (good != nullptr && look.extent.head.sequence <= good->extent.head.sequence) continue;
    const auto torn = torn_ballot(volume, look);
    if (!torn) continue;
    if (!torn->cut_short || good == nullptr) return std::nullopt;
    auto ballot = torn->ballot;
    const auto before = wire::decode_ballot(good->extent.payload, good->extent.head.level).value();
    if (before.version == ballot.version) {
      ballot.bal = before.bal;
      ballot.input = before.input;
    }
    const auto payload = wire::encode_ballot(ballot, look.extent.head.level);
    if (!payload) return std::nullopt;
    return Content{look.extent.head, payload.value(),
                   "the head of the newest write, sequence " +
                       std::to_string(look.extent.head.sequence.value) +
                       ", with the value that the write before it proposes"};
  }
  if (good == nullptr) return std::nullopt;
  const bool unseen = std::any_of(extents.begin(), extents.end(), [](const Look& look) {
    return look.extent.state != ExtentState::valid && look.extent.state != ExtentState::torn;
  });
  auto content = copy_of(*good);
  if (unseen) content.description += "; if the other extent held a newer one, that is lost";
  return content;
}

std::optional<Content> empty_content(const disk::VolumeFile& volume, const Cell& cell) {
  const HostId host{static_cast<std::uint16_t>(cell.index)};
  wire::Head head;
  head.volume = volume.geometry().volume_uuid;
  head.cell = cell;
  head.writer = host;
  const auto survey = disk::survey(volume);
  head.incarnation = known_incarnation(volume, survey, host);
  head.level = decided_level(survey);
  head.speaks = {head.level, head.level};
  head.domain = known_domain(volume, host);
  const auto capacity = wire::extent_payload(volume.layout().blocks(cell.region));
  switch (cell.region) {
    case Region::slot: {
      Slot left;
      left.state = SlotState::left;
      return Content{head, wire::encode_slot(left, head.level),
                     "\"left\"; the host may join again"};
    }
    case Region::decision: {
      Decision nothing;
      nothing.level = head.level;
      return Content{head, wire::encode_decision(nothing, capacity).value(),
                     "an empty decision; verdicts and assignments that stood only here are lost"};
    }
    case Region::table:
      return Content{head, wire::encode_table({}, capacity, head.level).value(),
                     "an empty table; guests that stood only here are no longer known"};
    case Region::superblock:  // one is intact, or the volume would not be open
    case Region::directory:
    case Region::ballot:
      break;
  }
  return std::nullopt;
}

}  // namespace

Extents read_extents(const disk::VolumeFile& volume, const Cell& cell) {
  Extents extents;
  for (std::uint8_t i = 0; const auto look = disk::look_at(volume, cell, wire::Twin{i}); ++i)
    extents.push_back(*look);
  return extents;
}

bool needs_rewrite(const Cell& cell, const disk::Look& extent) {
  return !extent.fault.empty() || (cell.region == Region::superblock && !is_intact(extent));
}

Incarnation newest_incarnation(const disk::VolumeFile& volume, HostId host) {
  Incarnation newest;
  for (const auto& cell :
       {wire::slot_cell(host), wire::decision_cell(host), wire::table_cell(host)})
    for (const auto& look : read_extents(volume, cell))
      if (is_intact(look)) newest = std::max(newest, look.extent.head.incarnation);
  return newest;
}

std::optional<RepairPlan> plan_repair(const disk::VolumeFile& volume, const Cell& cell,
                                      const Extents& extents) {
  const Look* const good = newest_intact(extents);
  std::optional<Content> content;
  if (cell.region == Region::ballot)
    content = ballot_content(volume, extents);
  else if (good != nullptr)
    content = copy_of(*good);
  else
    content = empty_content(volume, cell);
  if (!content) return std::nullopt;
  // The copy of a slot keeps its sequence, since a slot that grows is a sign of life.
  const bool keeps_sequence = good != nullptr && cell.region != Region::ballot &&
                              cell.region != Region::decision && cell.region != Region::table;
  if (!keeps_sequence) content->head.sequence = sequence_above(extents);
  RepairPlan plan{
      cell, {}, content->head, std::move(content->payload), std::move(content->description)};
  for (std::size_t i = 0; i < extents.size(); ++i)
    if (needs_rewrite(cell, extents[i])) plan.twins.push_back(static_cast<std::uint8_t>(i));
  return plan;
}

}  // namespace wardom::volume_admin
