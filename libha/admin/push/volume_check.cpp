#include "libha/admin/push/volume_check.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/setup/host/volume.hpp"
#include "libha/admin/setup/used_slots.hpp"

namespace wardom::push {
namespace {

using setup::kMaxVolumeMoves;
using setup::UsedSlot;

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
  const auto store = setup::store_of(one);
  return !store.empty() && store == setup::store_of(other);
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
  const auto needs_guests = [&](const UsedSlot& slot) {
    const auto* old = before.find_host(HostId{slot.id});
    if (old != nullptr) return old->domain == self.domain && loses_its_id(*old, after);
    return slot.domain == self.domain.value && !slot.is_dead;
  };
  judge_by_records(before, after, self, setup::read_used_slots(file, needs_guests), plan);
}

void judge_by_records(const Config& before, const Config& after, const HostConfig& self,
                      const std::vector<UsedSlot>& slots, HostPlan& plan) {
  std::vector<UsedSlot> unchanged;  // as far as `before` tells
  for (const auto& slot : slots) {
    const auto* old = before.find_host(HostId{slot.id});
    const auto* host = after.find_host(HostId{slot.id});
    if (old != nullptr && old->domain == self.domain && loses_its_id(*old, after)) {
      const auto why = setup::why_id_is_needed(slot);
      if (why.empty()) continue;
      plan.refusals.push_back("host " + old->name);
      plan.refusals.back()
          .append(after.find_host(old->name) == nullptr ? " is removed" : " gets another id")
          .append(", but by the state volume it ")
          .append(why)
          .append("; start wardomd, and follow \"Remove a host\" in hosts.md");
    } else if (old != nullptr && host != nullptr && host->domain == self.domain &&
               old->domain != host->domain) {
      plan.refusals.push_back("host " + host->name +
                              " has an id whose records belong to another domain; use "
                              "`wardom-split move`, or give a new host an unused id");
    } else {
      unchanged.push_back(slot);
    }
  }
  for (auto& refusal : setup::hosts_left_behind(after, self, unchanged))
    plan.refusals.push_back(std::move(refusal));
}

}  // namespace wardom::push
