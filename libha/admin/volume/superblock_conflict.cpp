#include "libha/admin/volume/superblock_conflict.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/admin/volume/polling.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::volume_admin {
namespace {

using SlotMarks = std::vector<std::pair<wire::ExtentState, std::uint64_t>>;

SlotMarks slot_marks(const disk::VolumeFile& volume) {
  SlotMarks marks;
  for (const auto& cell : disk::cells_in_use(volume, Region::slot))
    for (const auto twin : {wire::kTwinA, wire::kTwinB})
      if (const auto look = disk::look_at(volume, cell, twin))
        marks.emplace_back(look->extent.state, look->last_write.value);
  return marks;
}

SuperblockConflict::Contents count_cells(const disk::VolumeFile& volume) {
  SuperblockConflict::Contents contents;
  const auto survey = disk::survey(volume);
  const auto count = [&](const auto& list) {
    contents.cells += static_cast<std::size_t>(std::count_if(
        list.begin(), list.end(), [](const auto& one) { return one.record.has_value(); }));
  };
  count(survey.slots);
  count(survey.ballots);
  count(survey.decisions);
  count(survey.tables);
  for (const auto& [view, slot] : survey.slots)
    if (slot) contents.hosts.insert(printable(slot->host_name));
  return contents;
}

Bits128 uuid_of(const disk::SuperblockCopy& copy) { return copy.said->geometry.volume_uuid; }

}  // namespace

SuperblockConflict::SuperblockConflict(std::string path, std::shared_ptr<disk::BlockIo> io,
                                       disk::SuperblockCopies copies)
    : path_(std::move(path)), io_(std::move(io)), copies_(std::move(copies)) {}

Outcome<std::optional<SuperblockConflict>> SuperblockConflict::examine(const std::string& path,
                                                                       const Progress& progress) {
  auto io = disk::open_direct(path, disk::Access::read_write);
  if (!io) return failed(io.error().message);
  auto copies = disk::superblock_copies(*io.value());
  if (!disk::contradict(copies)) return std::optional<SuperblockConflict>();
  for (const auto& copy : copies) {
    if (copy.state == wire::ExtentState::unknown_version)
      return repair_refused(
          "a superblock was written by another version of Wardom; use that "
          "version's programs");
    if (copy.state == wire::ExtentState::unreadable)
      return repair_refused("a superblock cannot be read: " + copy.trouble);
  }
  SuperblockConflict conflict(path, std::move(io).value(), std::move(copies));
  conflict.survey_volumes(progress);
  return std::optional(std::move(conflict));
}

void SuperblockConflict::survey_volumes(const Progress& progress) {
  std::vector<std::pair<disk::VolumeFile, SlotMarks>> watched;
  std::uint32_t longest_t_f_ms = 0;
  for (const auto& copy : copies_) {
    if (!copy.said) continue;
    if (wire::Layout(copy.said->geometry).size() > io_->size()) continue;
    auto volume = disk::VolumeFile::supposed(io_, *copy.said);
    longest_t_f_ms = std::max(longest_t_f_ms, copy.said->geometry.t_f_ms);
    if (!volumes_.contains(uuid_of(copy))) volumes_[uuid_of(copy)] = count_cells(volume);
    auto marks = slot_marks(volume);
    watched.emplace_back(std::move(volume), std::move(marks));
  }
  progress(Notice::watching, "watching the slots for life");
  watch_for(std::chrono::milliseconds{longest_t_f_ms}, [&] {
    for (const auto& [volume, marks] : watched)
      if (slot_marks(volume) != marks) volumes_[volume.geometry().volume_uuid].live = true;
    return false;  // every volume is watched for the whole time
  });
}

const SuperblockConflict::Contents* SuperblockConflict::contents(std::size_t copy) const {
  if (!copies_.at(copy).said) return nullptr;
  const auto found = volumes_.find(uuid_of(copies_[copy]));
  return found == volumes_.end() ? nullptr : &found->second;
}

Result<void> SuperblockConflict::check_choice(std::size_t chosen) const {
  const auto& copy = copies_.at(chosen);
  const auto name = "copy " + std::to_string(chosen);
  if (!copy.said) return failure(name + " is " + printable(copy.trouble));
  const auto* own = contents(chosen);
  if (own == nullptr) return failure(name + " is of a volume larger than what it stands on");
  for (const auto& [uuid, other] : volumes_)
    if (uuid != uuid_of(copy) && other.live)
      return failure("hosts live on volume " + to_uuid(uuid) + ": choose a copy of that one");
  for (std::size_t i = 0; i < copies_.size(); ++i) {
    const auto& other = copies_[i];
    if (!other.said || i == chosen || uuid_of(other) != uuid_of(copy)) continue;
    if (other.sequence > copy.sequence)
      return failure("copy " + std::to_string(i) +
                     " of the same volume was written later, and hosts may "
                     "have followed it: choose that one");
    if (other.sequence == copy.sequence && own->live)
      return failure(
          "it cannot be told which of two copies was written later, and hosts live on the "
          "volume: stop wardom-keeper on all hosts first");
  }
  return success();
}

Outcome<RepairEntry> SuperblockConflict::resolve(std::size_t chosen,
                                                 std::vector<boost::json::object> before,
                                                 const AuditLog& audit,
                                                 const Progress& progress) const {
  if (auto safe = check_choice(chosen); !safe) return repair_refused(safe.error().message);
  const auto now = disk::superblock_copies(*io_);
  for (std::size_t i = 0; i < now.size(); ++i)
    if (now[i].said != copies_[i].said || now[i].sequence != copies_[i].sequence)
      return repair_refused("somebody has written a superblock meanwhile");
  RepairEntry entry{.do_ = "volume-repair",
                    .path = path_,
                    .uuid = to_uuid(uuid_of(copies_[chosen])),
                    .cell = "superblock",
                    .because = "a person chose copy " + std::to_string(chosen),
                    .were = std::move(before)};
  return audit.record_repair(
      std::move(entry), path_, [&] { return disk::settle_superblocks(*io_, copies_, chosen); },
      progress);
}

}  // namespace wardom::volume_admin
