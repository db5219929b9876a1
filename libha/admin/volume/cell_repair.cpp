#include "libha/admin/volume/cell_repair.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "libha/admin/volume/polling.hpp"
#include "libha/config/config.hpp"
#include "libha/core/detect/proofs.hpp"

namespace wardom::volume_admin {
namespace {

constexpr const char* kOtherVersion =
    " was written by another version of Wardom; use that version's programs";

std::string cell_name(const Geometry& geometry, const Cell& cell) {
  if (cell.region == Region::superblock) return "superblock";
  if (cell.region != Region::ballot)
    return std::string(wire::to_text(cell.region)) + " of host " + std::to_string(cell.index);
  const auto owner = wire::ballot_owner(geometry, cell);
  return "ballot of host " + std::to_string(owner.host.value) + " in domain " +
         std::to_string(owner.domain.value);
}

bool has_unknown_version(const Extents& extents) {
  return std::any_of(extents.begin(), extents.end(), [](const disk::Look& look) {
    return look.extent.state == wire::ExtentState::unknown_version;
  });
}

// A record that this release cannot read may say that the host lives, under a later incarnation.
Result<void> check_versions(const disk::VolumeFile& volume, HostId host) {
  for (const auto& [view, decision] : disk::survey(volume).decisions)
    if (view.state == wire::ExtentState::unknown_version)
      return failure(wire::to_text(view.cell) + kOtherVersion);
  const auto& geometry = volume.geometry();
  std::vector<Cell> cells{wire::slot_cell(host), wire::decision_cell(host), wire::table_cell(host)};
  for (std::uint32_t id = 1; id <= geometry.domains; ++id)
    cells.push_back(wire::ballot_cell(geometry, DomainId{static_cast<std::uint16_t>(id)}, host));
  for (const auto& cell : cells)
    if (has_unknown_version(read_extents(volume, cell)))
      return failure(cell_name(geometry, cell) + kOtherVersion);
  return success();
}

const Verdict* verdict_on(const disk::Survey& survey, HostId host, const Incarnation& incarnation) {
  for (const auto& [view, decision] : survey.decisions) {
    if (!decision) continue;
    for (const auto& verdict : decision->verdicts)
      if (verdict.host == host &&
          (verdict.incarnation == incarnation || verdict.incarnation.number > incarnation.number))
        return &verdict;
  }
  return nullptr;
}

// Why the host counts as gone.
Result<std::string> check_gone(const disk::VolumeFile& volume, HostId host,
                               const std::string& config_path) {
  const auto config = load_config(config_path);
  if (!config) return config.error();
  if (config.value().find_host(host) == nullptr)
    return "host " + std::to_string(host.value) + " is not in " + config_path;
  const auto incarnation = newest_incarnation(volume, host);
  const auto survey = disk::survey(volume);
  const auto* verdict = verdict_on(survey, host, incarnation);
  if (verdict == nullptr)
    return failure("host " + std::to_string(host.value) + " (incarnation " + to_text(incarnation) +
                   ") is in the configuration and no verdict says that it is dead; a living "
                   "host rewrites its cells by itself, for a dead one see `wardomctl status`");
  return "incarnation " + to_text(verdict->incarnation) + " is proved dead, by " +
         core::to_text(verdict->proof);
}

bool slot_moves(const disk::VolumeFile& volume, HostId host) {
  const auto marks = [&] {
    std::vector<std::pair<wire::ExtentState, std::uint64_t>> all;
    for (const auto& look : read_extents(volume, wire::slot_cell(host)))
      all.emplace_back(look.extent.state, look.last_write.value);
    return all;
  };
  const auto first = marks();
  return watch_for(std::chrono::milliseconds{volume.geometry().t_f_ms},
                   [&] { return marks() != first; });
}

// What shows that the host is silent. `state`: what the local wardomd says of it.
Result<std::string> check_silent(const disk::VolumeFile& volume, HostId host,
                                 const std::string& state, const Progress& progress) {
  const auto id = std::to_string(host.value);
  const auto living = {"alive",    "daemon-down", "mgmt-lost",   "storage-lost",
                       "isolated", "split",       "storage-cut", "maintenance"};
  if (std::find(living.begin(), living.end(), state) != living.end())
    return failure("host " + id + " gives life signs: wardomd here says " + state);
  progress(Notice::watching, "watching slot " + id + " for life");
  if (slot_moves(volume, host)) return failure("host " + id + " gives life signs: its slot moves");
  return state.empty() ? "its slot stands still; no wardomd here knows more"
                       : "its slot stands still and wardomd here says " + state;
}

// Why the owner's cell may be written by somebody else.
Result<std::string> check_owner(const disk::VolumeFile& volume, const RepairRequest& request,
                                const Progress& progress) {
  if (request.region == Region::superblock) return std::string("the other copies are whole");
  const auto host = request.owner;
  if (auto readable = check_versions(volume, host); !readable) return readable.error();
  const auto gone = check_gone(volume, host, request.config_path);
  if (!gone) return gone.error();
  const auto state = request.observed_state(host);
  if (!state) return state.error();
  const auto silent = check_silent(volume, host, state.value(), progress);
  if (!silent) return silent.error();
  return gone.value() + "; " + silent.value();
}

std::string lost_ballot_advice(const std::string& name, HostId host) {
  const auto id = std::to_string(host.value);
  return "neither extent of the " + name +
         " tells what that host has promised and proposed; anything else in its place could let "
         "one version of the domain lock be decided twice. As long as the lock's owner lives "
         "nothing is missing, but nobody can take the lock from it. Keep host " +
         id +
         " out: switch it off and confirm that (`wardomctl host confirm-dead`), so that its guests "
         "are recovered while the owner lives. Then stop the cluster and format the volume anew";
}

}  // namespace

CellRepair::CellRepair(std::string path, disk::VolumeFile volume, Extents extents, RepairPlan plan,
                       std::string justification)
    : path_(std::move(path)),
      volume_(std::move(volume)),
      extents_(std::move(extents)),
      plan_(std::move(plan)),
      justification_(std::move(justification)),
      name_(cell_name(volume_.geometry(), plan_.cell)) {}

Outcome<CellRepair> CellRepair::prepare(disk::VolumeFile volume, const RepairRequest& request,
                                        const Progress& progress) {
  if (volume.state().use != VolumeUse::in_use)
    return repair_refused(request.path +
                          " is being moved or changed, or was; see `wardomctl volume show`");
  if (request.region == Region::directory)
    return repair_refused(
        "directory cells are hints, which the holder of the domain's lock writes anew");
  if (!request.cell || !volume.layout().offset(*request.cell, wire::kTwinA))
    return invalid("name one cell of the volume: --host, and for a ballot --domain too");
  const auto& cell = *request.cell;
  // A host number beyond the volume's addresses a ballot of the next domain, and the checks below
  // would be made on another host than its owner.
  if (cell.region == Region::ballot &&
      wire::ballot_owner(volume.geometry(), cell).host != request.owner)
    return invalid("--host must be from 1 to " + std::to_string(volume.geometry().hosts));
  const auto name = cell_name(volume.geometry(), cell);
  auto extents = read_extents(volume, cell);
  if (has_unknown_version(extents)) return repair_refused(name + kOtherVersion);
  if (std::none_of(extents.begin(), extents.end(),
                   [&](const disk::Look& look) { return needs_rewrite(cell, look); }))
    return failed(name + " is whole: nothing to repair");
  auto plan = plan_repair(volume, cell, extents);
  if (!plan) return repair_refused(lost_ballot_advice(name, request.owner));
  const auto justification = check_owner(volume, request, progress);
  if (!justification) return repair_refused(justification.error().message);
  return CellRepair(request.path, std::move(volume), std::move(extents), std::move(*plan),
                    justification.value());
}

Outcome<RepairEntry> CellRepair::apply(const AuditLog& audit, const Progress& progress) const {
  if (const auto now = disk::read_superblocks(*volume_.io(), path_);
      now && now.value().state.use != VolumeUse::in_use)
    return repair_refused(path_ + " is being moved or changed now");
  const auto again = read_extents(volume_, plan_.cell);
  for (std::size_t i = 0; i < extents_.size(); ++i)
    if (again[i].last_write != extents_[i].last_write)
      return repair_refused("somebody has written " + name_ + " meanwhile");
  std::vector<std::uint64_t> offsets;
  offsets.reserve(plan_.twins.size());
  for (const auto twin : plan_.twins)
    offsets.push_back(*volume_.layout().offset(plan_.cell, wire::Twin{twin}));
  RepairEntry entry{.do_ = "volume-repair",
                    .path = path_,
                    .uuid = to_uuid(volume_.geometry().volume_uuid),
                    .cell = name_,
                    .offsets = std::move(offsets),
                    .because = justification_,
                    .writes = plan_.description};
  const auto write = [this]() -> Result<void> {
    for (const auto twin : plan_.twins)
      if (auto done = write_extent(wire::Twin{twin}); !done) return done;
    return success();
  };
  return audit.record_repair(std::move(entry), name_, write, progress);
}

Result<void> CellRepair::write_extent(wire::Twin twin) const {
  const auto offset = *volume_.layout().offset(plan_.cell, twin);
  auto head = plan_.head;
  head.twin = twin;
  const auto image = wire::encode_extent(head, plan_.payload);
  if (auto done = disk::write_image(*volume_.io(), offset, image); !done) return done;
  const auto read_back = disk::look_at(volume_, plan_.cell, twin);
  if (!read_back->fault.empty())
    return failure("offset " + std::to_string(offset) + " was written and is still " +
                   read_back->fault + "; the storage does not keep what it acknowledges");
  return success();
}

}  // namespace wardom::volume_admin
