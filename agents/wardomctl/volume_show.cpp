// `wardomctl volume show` and `check`.
#include <iostream>

#include "agents/wardomctl/volume_common.hpp"
#include "agents/wardomctl/volume_json.hpp"
#include "agents/wardomctl/volume_locks.hpp"
#include "agents/wardomctl/volume_text.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {
namespace {

ShownCell shown_cell(const wire::CellView& view) {
  const bool valid = view.state == wire::ExtentState::valid;
  return {view.cell.index, wire::to_text(view.state), view.twin_damaged,
          known_if(valid, view.incarnation), known_if(valid, view.sequence)};
}

std::vector<ShownSlot> shown_slots(const disk::Survey& survey) {
  std::vector<ShownSlot> out;
  for (const auto& [view, slot] : survey.slots)
    if (slot)
      out.push_back({shown_cell(view), slot->host_name, slot->state, to_hex(slot->machine_id),
                     to_uuid(slot->boot_id), to_s(slot->t_f_ms), watchdog_s(*slot),
                     says(*slot, NoLease::idle), slot->daemon_epoch, slot->daemon_progress});
    else
      out.push_back({shown_cell(view)});
  return out;
}

std::vector<ShownLock> shown_locks(const Geometry& geometry, const disk::Survey& survey) {
  std::vector<ShownLock> out;
  for (const auto& [domain, lock] : locks_of(geometry, survey)) {
    const bool owned = lock.highest.decided != LockVersion{};
    const auto& owner = lock.highest.value.owner;
    out.push_back({domain, lock.highest.decided, known_if(owned, owner.host),
                   known_if(owned, owner.incarnation), known_if(owned, owner.epoch), lock.released,
                   lock.doubtful});
  }
  return out;
}

void print_locks(const Geometry& geometry, const disk::Survey& survey, const Paint& paint) {
  const auto locks = locks_of(geometry, survey);
  if (locks.empty()) return;
  TextTable table({"DOMAIN", "VERSION", "OWNER", "INCARNATION", "EPOCH", "STATE"});
  for (const auto& [domain, lock] : locks) {
    const bool owned = lock.highest.decided != LockVersion{};
    const auto& owner = lock.highest.value.owner;
    table.add({{std::to_string(domain.value), Colour::none, true},
               {std::to_string(lock.highest.decided.value), Colour::none, true},
               {owned ? "host " + std::to_string(owner.host.value) : "-"},
               {owned ? to_text(owner.incarnation) : "-"},
               {std::to_string(owner.epoch.value), Colour::none, true},
               lock.doubtful ? TextCell{"a ballot cell cannot be read", Colour::bad}
                             : TextCell{!owned          ? "never taken"
                                        : lock.released ? "released"
                                                        : "owned"}});
  }
  std::cout << "\nlocks\n" << table.print(paint);
}

std::vector<ShownDecision> shown_decisions(const disk::Survey& survey) {
  std::vector<ShownDecision> out;
  for (const auto& [view, decision] : survey.decisions) {
    auto& entry = out.emplace_back(ShownDecision{shown_cell(view)});
    if (!decision) continue;
    entry.lock_version = decision->version;
    for (const auto& v : decision->verdicts)
      entry.verdicts.push_back(
          {v.host, v.incarnation, core::to_text(v.proof), v.judged, v.recovery, v.detail});
    for (const auto& a : decision->assignments)
      entry.assignments.push_back({a.guest, a.generation, a.target, a.target_incarnation,
                                   known_if(a.from != kNoHost, a.from), a.version});
  }
  return out;
}

std::vector<ShownTable> shown_tables(const disk::Survey& survey) {
  std::vector<ShownTable> out;
  for (const auto& [view, table] : survey.tables)
    out.push_back({shown_cell(view), table ? std::optional(table->guests) : std::nullopt});
  return out;
}

// The columns that every cell begins with; what follows them says only what was understood.
std::vector<TextCell> head_row(const wire::CellView& view) {
  const bool valid = view.state == wire::ExtentState::valid;
  return {{std::to_string(view.cell.index), Colour::none, true},
          {valid ? to_text(view.incarnation) : "-"},
          {valid ? std::to_string(view.sequence.value) : "-", Colour::none, true}};
}

TextCell state_cell(const wire::CellView& view, bool understood, std::string text) {
  if (view.state != wire::ExtentState::valid) return {wire::to_text(view.state), Colour::bad};
  if (!understood) return {"malformed", Colour::bad};
  if (view.twin_damaged) return {std::move(text) + " (twin damaged)", Colour::warning};
  return {std::move(text)};
}

void print_slots(const disk::Survey& survey, const Paint& paint) {
  if (survey.slots.empty()) {
    std::cout << "\nno slot is in use\n";
    return;
  }
  TextTable table({"HOST", "INCARNATION", "SEQUENCE", "NAME", "DAEMON", "STATE"});
  for (const auto& [view, slot] : survey.slots) {
    auto row = head_row(view);
    row.push_back({slot ? printable(slot->host_name) : "-"});
    row.push_back({!slot ? "-" : slot->daemon_progress == 0 ? "none" : "connected"});
    row.push_back(state_cell(view, slot.has_value(), slot ? api::word_of(slot->state) : ""));
    table.add(std::move(row));
  }
  std::cout << "\nslots\n" << table.print(paint);
}

void print_decisions(const disk::Survey& survey, const Paint& paint) {
  if (survey.decisions.empty()) return;
  TextTable table({"HOST", "INCARNATION", "SEQUENCE", "LOCK", "DECISIONS"});
  for (const auto& [view, decision] : survey.decisions) {
    auto row = head_row(view);
    row.push_back({decision ? std::to_string(decision->version.value) : "-", Colour::none, true});
    std::string text;
    if (decision) {
      text = std::to_string(decision->verdicts.size()) + " verdicts, " +
             std::to_string(decision->assignments.size()) + " assignments";
      for (const auto& v : decision->verdicts)
        text += "; host " + std::to_string(v.host.value) + " incarnation " +
                to_text(v.incarnation) + " dead by " + core::to_text(v.proof);
    }
    row.push_back(state_cell(view, decision.has_value(), text));
    table.add(std::move(row));
  }
  std::cout << "\ndecisions\n" << table.print(paint);
}

void print_tables(const disk::Survey& survey, const Paint& paint) {
  if (survey.tables.empty()) return;
  TextTable table({"HOST", "INCARNATION", "SEQUENCE", "GUEST", "GENERATION", "PHASE"});
  for (const auto& [view, record] : survey.tables) {
    if (!record || record->guests.empty()) {
      auto row = head_row(view);
      row.push_back({"-"});
      row.push_back({"-", Colour::none, true});
      row.push_back(state_cell(view, record.has_value(), "no guests"));
      table.add(std::move(row));
      continue;
    }
    for (const auto& g : record->guests) {
      auto row = head_row(view);
      row.push_back({printable(g.name)});
      row.push_back({std::to_string(g.generation.value), Colour::none, true});
      row.push_back(state_cell(view, true, api::word_of(g.phase)));
      table.add(std::move(row));
    }
  }
  std::cout << "\ntables\n" << table.print(paint);
}

std::string extent_text(const disk::Damage& damage) {
  if (damage.cell.region == Region::superblock) return std::to_string(damage.twin.value);
  return damage.twin == wire::kTwinA ? "A" : "B";
}

void print_damages(const std::vector<disk::Damage>& damages, Colour colour, const Paint& paint) {
  if (damages.empty()) return;
  TextTable table({"CELL", "EXTENT", "OFFSET", "WHAT"});
  for (const auto& d : damages)
    table.add({{wire::to_text(d.cell)},
               {extent_text(d)},
               {std::to_string(d.offset), Colour::none, true},
               {printable(d.what), colour}});
  std::cout << table.print(paint);
}

}  // namespace

int volume_show(const VolumeOptions& options) {
  const auto opened = open_volume(options, disk::Access::read_only);
  if (!opened) return fail(kFailed, opened.error().message);
  const auto& volume = *opened.value().volume;
  const auto found = disk::survey(volume);
  if (options.as_json) {
    print_json(mapping::write(ShownVolume{
        {shown_geometry(opened.value().path, volume.geometry()), shown_use(volume.state())},
        volume.warnings(), shown_slots(found), shown_locks(volume.geometry(), found),
        shown_decisions(found), shown_tables(found)}));
    return kDone;
  }
  const Paint paint(stdout_takes_colours());
  print_geometry(opened.value().path, volume.geometry());
  if (const auto hold = disk::planned_hold(volume.state()))
    std::cout << paint(Colour::warning, "state      " + printable(disk::describe(*hold))) << "\n";
  else if (const auto& state = volume.state(); state.use != VolumeUse::in_use)
    std::cout << paint(Colour::warning,
                       std::string("state      ") +
                           (state.use == VolumeUse::moved ? "moved to " + printable(state.path)
                            : state.use == VolumeUse::incoming
                                ? "being filled with what " + printable(state.path) + " holds"
                            : state.path.empty() ? "held for other lease times"
                                                 : "held for the move to " +
                                                       printable(state.path)) +
                           ", by a command on " + printable(state.by))
              << "\n";
  for (const auto& warning : volume.warnings())
    std::cout << paint(Colour::warning, "warning    " + warning) << "\n";
  print_slots(found, paint);
  print_locks(volume.geometry(), found, paint);
  print_decisions(found, paint);
  print_tables(found, paint);
  return kDone;
}

int volume_check(const VolumeOptions& options) {
  const auto opened = open_volume(options, disk::Access::read_only);
  if (!opened) return fail(kFailed, opened.error().message);
  const auto& [path, volume] = opened.value();
  const auto report = disk::check_volume(*volume);
  const int code = report.damages.empty() ? kDone : kFailed;
  if (options.as_json) {
    const auto uuid = to_uuid(volume->geometry().volume_uuid);
    print_json(mapping::write(CheckedVolume{path, uuid, report}));
    return code;
  }
  const Paint paint(stdout_takes_colours());
  std::cout << path << ": " << report.extents << " extents, " << report.in_use << " in use, "
            << report.damages.size() << " damaged\n";
  print_damages(report.damages, Colour::bad, paint);
  if (!report.damages.empty())
    std::cout << "an owner that lives rewrites its cells by itself; see `wardomctl volume repair` "
                 "for those of a dead one\n";
  if (report.remarks.empty()) return code;
  std::cout << "remark: a write was cut short and its twin is whole; nothing is lost, the owner's "
               "next write mends it\n";
  print_damages(report.remarks, Colour::warning, paint);
  return code;
}

}  // namespace wardom::ctl
