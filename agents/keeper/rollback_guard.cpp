#include "agents/keeper/rollback_guard.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "libha/core/model/no_lease.hpp"
#include "libha/wire/layout.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::keeper {
namespace {

// For how long `status` tells of a rollback that has been mended.
constexpr Duration kRollbackShownFor = std::chrono::hours{24};
constexpr Duration kLostCheckedEvery = std::chrono::seconds{1};
constexpr std::size_t kMostLostNamed = 6;

Duration feed_window_of(const Geometry& geometry) {
  return std::chrono::milliseconds{geometry.t_f_ms};
}

std::string cell_name(const Geometry& geometry, const Cell& cell) {
  const std::uint32_t host =
      cell.region == Region::ballot ? wire::ballot_owner(geometry, cell).host.value : cell.index;
  return std::string(wire::to_text(cell.region)) + " of host " + std::to_string(host);
}

}  // namespace

RollbackGuard::RollbackGuard(const Options& options)
    : copies_(options.run_dir),
      slots_(options.run_dir + "/cells/rollback"),
      holds_(std::filesystem::path(options.measurement)
                 .replace_filename("holds-" + std::to_string(options.self.value))),
      standing_(options.run_dir),
      self_(options.self),
      domain_(options.domain) {}

std::map<Cell, Sequence> RollbackGuard::on_join(const Geometry& geometry, const std::string& path,
                                                const disk::CellExtents& slot,
                                                std::map<Cell, Sequence> used, Instant now) {
  geometry_ = geometry;
  // A move copies the slots while their hosts go on beating on the old volume.
  const bool moved = path != copies_.place();
  if (const auto done = copies_.use(geometry, path); !done)
    copy_trouble_.present(done.error().message, now);
  slots_.load();
  for (const auto& [cell, mark] : copies_.marks())
    if (const auto copy = cell.region == Region::slot ? copies_.load(cell) : std::nullopt)
      if (const auto kept = wire::decode_slot(copy->payload, copy->head.level);
          kept && kept.value().state == SlotState::left)
        left_.insert(cell);
  lost_.clear();
  rewrites_.clear();
  written_last_.reset();
  checks_all_ = true;
  next_check_ = now;
  wiped_ = false;
  holds_.on_join(geometry, path);
  standing_.begin(geometry);
  const auto choice = wire::choose(slot.twins[0], slot.twins[1]);
  const auto found = choice.twin ? slot.twins[choice.twin->value].head.sequence : Sequence{};
  if (!moved && !choice.twin_damaged && found < copies_.mark(wire::slot_cell(self_)).sequence)
    suspect_all(now);
  for (const auto& [cell, mark] : copies_.marks())
    if (is_own(cell)) used[cell] = std::max(used[cell], mark.sequence);
  return used;
}

bool RollbackGuard::is_own(const Cell& cell) const {
  return cell.region == Region::ballot ? cell == wire::ballot_cell(geometry_, domain_, self_)
                                       : cell.index == self_.value;
}

void RollbackGuard::on_written(const wire::CellView& view, Instant now) {
  if (view.sequence > copies_.mark(view.cell).sequence) keep(view, now);
  if (view.cell.region == Region::slot) return;
  written_last_ = view.cell;
  rewrites_.erase(view.cell);
}

void RollbackGuard::keep(const wire::CellView& view, Instant now) {
  if (const auto kept = copies_.keep(view); !kept)
    copy_trouble_.present(kept.error().message + ": what the storage loses cannot be put back",
                          now);
}

void RollbackGuard::on_superblocks(bool found, Instant now) {
  if (std::exchange(wiped_, !found) == !found) return;
  was_wiped_ = true;
  if (found) log(Severity::notice, "the state volume has its superblocks again");
  suspect_all(now);
  checks_all_ = true;
  next_check_ = now;
}

void RollbackGuard::on_use(VolumeUse use, Sequence sequence, Instant issued, Instant now) {
  if (holds_.on_use(use, sequence, issued, now)) suspect_all(now);
  holds_.flush();
}

void RollbackGuard::suspect_all(Instant now) {
  const auto noticed = slots_.since();
  const bool known = noticed && (!lost_.empty() || now - *noticed < feed_window_of(geometry_));
  if (known) return;
  log(Severity::error,
      "the state volume has lost acknowledged writes: it was rolled back or wiped");
  slots_.begin(now);
  standing_.begin(geometry_);
  checks_all_ = true;
  next_check_ = now;
}

std::vector<disk::WriteMark> RollbackGuard::marks(const std::vector<Cell>& cells) const {
  std::vector<disk::WriteMark> list;
  list.reserve(cells.size());
  for (const auto& cell : cells) list.push_back(copies_.mark(cell));
  return list;
}

void RollbackGuard::screen(wire::CellView& view, const disk::WriteMark& known, Instant now) {
  const bool valid = view.state == wire::ExtentState::valid;
  if (view.cell.region == Region::slot && !is_own(view.cell) && !wiped_ &&
      (valid || view.state == wire::ExtentState::empty))
    standing_.on_read(view, now);
  const bool overwritten =
      was_wiped_ && known.sequence != Sequence{} &&
      (view.state == wire::ExtentState::damaged || view.state == wire::ExtentState::foreign);
  if (!disk::is_lost(known, view) && !overwritten) {
    if (!valid) return;
    lost_.erase(view.cell);
    if (view.cell.region == Region::slot) return screen_slot(view, now);
    const auto mark = copies_.mark(view.cell);
    const bool newer =
        view.sequence > mark.sequence || view.incarnation.number > mark.incarnation.number;
    if (newer && view.domain == domain_) keep(view, now);
    return;
  }
  suspect_all(now);
  lost_.try_emplace(view.cell, now);
  next_check_ = std::min(next_check_, now + kLostCheckedEvery);
  // Not if a newer write has been acknowledged since the read was issued.
  if (is_own(view.cell) && view.cell.region != Region::slot &&
      copies_.mark(view.cell).sequence == known.sequence)
    rewrites_.insert(view.cell);
  wire::CellView outdated;
  outdated.cell = view.cell;
  outdated.state = wire::ExtentState::damaged;
  outdated.error = wire::to_text(view.cell) + ": the storage has lost its newest write";
  view = std::move(outdated);
}

// A copy of another host's slot is for its next boot, which has to draw a higher number.
//
// After a rollback a slot may show a lease that its host has given up since, for a hold, or call a
// host idle that has guests by now: either counts again once the slot has been seen to move.
void RollbackGuard::screen_slot(wire::CellView& view, Instant now) {
  auto slot = wire::decode_slot(view.payload, view.level);
  if (!slot || is_own(view.cell)) return;
  const auto mark = copies_.mark(view.cell);
  const bool left = slot.value().state == SlotState::left;
  const bool news = view.incarnation != mark.incarnation || left != left_.contains(view.cell);
  if (news && view.domain == domain_ &&
      (view.sequence >= mark.sequence || view.incarnation.number > mark.incarnation.number)) {
    keep(view, now);
    if (left)
      left_.insert(view.cell);
    else
      left_.erase(view.cell);
  }
  const bool before_a_hold = holds_.suspect(view.cell.index, slot.value(), view.sequence);
  if (!slots_.suspect(view.cell.index, view.sequence) && !before_a_hold) return;
  if (!in_planned_hold(slot.value())) publish_no_lease(slot.value(), NoLease::unspecified);
  view.payload = wire::encode_slot(slot.value(), view.level);
}

std::vector<Cell> RollbackGuard::to_check(Instant now) {
  if (now < next_check_) return {};
  next_check_ = now + (lost_.empty() ? feed_window_of(geometry_) / 2 : kLostCheckedEvery);
  // Which own cell an earlier keeper wrote last is not known.
  const bool all = std::exchange(checks_all_, false) && slots_.since();
  std::vector<Cell> cells;
  for (const auto& [cell, mark] : copies_.marks()) {
    const bool own = is_own(cell) && cell.region != Region::slot;
    if (all || lost_.contains(cell) || (own && written_last_.value_or(cell) == cell))
      cells.push_back(cell);
  }
  return cells;
}

// Not into a volume without superblocks: its device may be somebody else's by now.
std::vector<wire::Extent> RollbackGuard::to_rewrite() {
  std::vector<wire::Extent> list;
  if (wiped_) return list;
  for (const auto& cell : std::exchange(rewrites_, {}))
    if (auto copy = copies_.load(cell)) list.push_back(std::move(*copy));
  return list;
}

std::vector<wire::KeeperTrouble> RollbackGuard::troubles(Instant now) const {
  if (wiped_)
    return {{"the state volume was wiped or overwritten: guests run on, and none is recovered",
             "run `wardomctl volume restore` on one host"}};
  std::string names;
  std::size_t count = 0;
  for (const auto& [cell, since] : lost_)
    if (now - since > feed_window_of(geometry_) / 2 && ++count <= kMostLostNamed)
      names += (names.empty() ? "" : ", ") + cell_name(geometry_, cell);
  if (count > kMostLostNamed) names += " and " + std::to_string(count - kMostLostNamed) + " more";
  if (count > 0)
    return {
        {"the state volume was rolled back, and lacks writes of hosts that have not repeated "
         "them (" +
             names + "): guests run on, and may not be recovered",
         "run `wardomctl volume restore` on this host, before those hosts boot again"}};
  const auto noticed = slots_.since();
  if (!noticed || now - *noticed > kRollbackShownFor) return {};
  return {
      {"the state volume was rolled back or wiped within the last day, and the hosts have "
       "written their records again; guests' disks on the same storage may have gone back too",
       ""}};
}

}  // namespace wardom::keeper
