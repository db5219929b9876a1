#include "agents/wardomctl/push/volume_check.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "libha/disk/volume_file.hpp"

namespace wardom::push {
namespace {

constexpr int kMaxVolumeMoves = 8;

struct OpenedVolume {
  std::string path;
  disk::VolumeFile file;
};

// Follows `volume move`.
Result<OpenedVolume> open_newest(std::string path) {
  for (int moves = 0;; ++moves) {
    auto opened = disk::VolumeFile::open(path, disk::Access::read_only, {});
    if (!opened) return failure(opened.error().message);
    const auto& state = opened.value().state();
    if (state.use != VolumeUse::moved || moves == kMaxVolumeMoves)
      return OpenedVolume{std::move(path), std::move(opened).value()};
    path = state.path;
  }
}

bool is_same_store(const std::string& one, const std::string& other) {
  struct stat a {};
  struct stat b {};
  if (::stat(one.c_str(), &a) != 0 || ::stat(other.c_str(), &b) != 0) return false;
  return S_ISBLK(a.st_mode) && S_ISBLK(b.st_mode) ? a.st_rdev == b.st_rdev
                                                  : a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

Result<void> check_geometry(const Config& before, const Config& after, const OpenedVolume& volume) {
  const auto& geometry = volume.file.geometry();
  // A copy of the volume has its UUID too, so a new path must be the very store that is in use.
  if (before.volume.path != after.volume.path && !is_same_store(volume.path, after.volume.path))
    return failure("volume.path is not the volume in use, " + volume.path +
                   "; first run `wardomctl volume move " + after.volume.path.string() + "`");
  if (after.volume.uuid && *after.volume.uuid != geometry.volume_uuid)
    return failure("volume.uuid is not that of the volume in use; give " +
                   to_uuid(geometry.volume_uuid));
  if (before.timing.profile != after.timing.profile &&
      after.timing.feed_window != std::chrono::milliseconds{geometry.t_f_ms})
    return failure(std::string("timing.profile is not the state volume's; first run `wardomctl "
                               "volume profile ") +
                   to_text(after.timing.profile) + "`");
  if (after.hosts.back().id.value > geometry.hosts ||
      after.domains.back().id.value > geometry.domains)
    return failure("the state volume has room for host ids up to " +
                   std::to_string(geometry.hosts) + " and domain ids up to " +
                   std::to_string(geometry.domains) +
                   "; choose lower ids, or enlarge it with `wardomctl volume move`");
  return success();
}

// An entry that only gets a new name, or only new addresses, is still the same machine's.
bool loses_its_id(const HostConfig& old, const Config& after) {
  const auto* heir = after.find_host(old.id);
  if (heir == nullptr) return true;
  if (heir->name == old.name) return false;
  return after.find_host(old.name) != nullptr ||
         (heir->mgmt != old.mgmt && heir->storage != old.storage);
}

const disk::Surveyed<Slot>* slot_of(const disk::Survey& records, HostId host) {
  const auto found = std::ranges::find_if(
      records.slots, [&](const auto& slot) { return slot.record && slot.view.writer == host; });
  return found == records.slots.end() ? nullptr : &*found;
}

bool may_be_running(const disk::Survey& records, HostId host) {
  const auto* slot = slot_of(records, host);
  if (slot == nullptr || (slot->record && slot->record->state == SlotState::left)) return false;
  for (const auto& decision : records.decisions)
    if (decision.record)
      for (const auto& verdict : decision.record->verdicts)
        if (verdict.host == host && verdict.incarnation == slot->view.incarnation) return false;
  return true;
}

// The name of a guest that it holds, and that no host has claimed since; empty: there is none.
std::string guest_held_by(const disk::Survey& records, HostId host) {
  std::map<GuestId, std::pair<HostId, const GuestEntry*>> newest;
  for (const auto& table : records.tables)
    if (table.record)
      for (const auto& entry : table.record->guests)
        if (auto& known = newest[entry.guest];
            known.second == nullptr || known.second->generation < entry.generation)
          known = {table.view.writer, &entry};
  for (const auto& [guest, known] : newest)
    if (known.first == host && known.second->phase == GuestPhase::holding)
      return known.second->name;
  return {};
}

bool is_in_another_domain(const HostConfig& host, const Config& before,
                          const disk::Survey& records) {
  if (const auto* old = before.find_host(host.id)) return old->domain != host.domain;
  const auto* slot = slot_of(records, host.id);
  return slot != nullptr && slot->view.domain != host.domain && may_be_running(records, host.id);
}

}  // namespace

Result<void> check_volume_in_use(const Config& before, const Config& after) {
  const auto volume = open_newest(before.volume.path);
  if (!volume) return volume.error();
  if (volume.value().file.state().use != VolumeUse::in_use)
    return failure("the state volume is held; end that first, see `wardomctl volume show`");
  return check_geometry(before, after, volume.value());
}

void judge_by_volume(const Config& before, const Config& after, const HostConfig& self,
                     HostPlan& plan) {
  auto volume = open_newest(before.volume.path);
  // The old one may be lost, and restored elsewhere.
  if (!volume && before.volume.path != after.volume.path) volume = open_newest(after.volume.path);
  if (!volume)
    return plan.notes.push_back("the file was not checked against the state volume: " +
                                volume.error().message);
  const auto& file = volume.value().file;
  if (const auto& cluster = file.geometry().cluster; cluster != after.cluster.name)
    return plan.notes.push_back(
        "the state volume belongs to \"" + cluster +
        "\"; Wardom will not start until cluster.name and the volume agree");
  if (const auto fit = check_geometry(before, after, volume.value()); !fit)
    return plan.refusals.push_back(fit.error().message);
  const bool needs_tables = std::ranges::any_of(before.hosts, [&](const HostConfig& old) {
    return old.domain == self.domain && loses_its_id(old, after);
  });
  judge_by_records(before, after, self.domain,
                   needs_tables ? disk::survey(file) : disk::survey_hosts(file), plan);
}

void judge_by_records(const Config& before, const Config& after, DomainId domain,
                      const disk::Survey& records, HostPlan& plan) {
  for (const auto& old : before.hosts) {
    if (old.domain != domain || !loses_its_id(old, after)) continue;
    const auto guest = guest_held_by(records, old.id);
    if (guest.empty() && !may_be_running(records, old.id)) continue;
    plan.refusals.push_back("host " + old.name);
    plan.refusals.back()
        .append(after.find_host(old.name) == nullptr ? " is removed" : " gets another id")
        .append(", but by the state volume it ")
        .append(guest.empty() ? "has neither left nor been proved dead" : "owns guest " + guest)
        .append("; start wardomd, and follow \"Remove a host\" in operations.md");
  }
  for (const auto& host : after.hosts)
    if (host.domain == domain && slot_of(records, host.id) != nullptr &&
        is_in_another_domain(host, before, records))
      plan.refusals.push_back("host " + host.name +
                              " has an id whose records belong to another domain; use "
                              "`wardom-split move`, or give a new host an unused id");
}

}  // namespace wardom::push
