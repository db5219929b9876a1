// The protocols of libha/admin/volume on real volumes in files. Their callbacks let a test act at
// an exact step, which a test of the command line cannot.
#include <boost/json/parse.hpp>
#include <fstream>

#include "disk_fixture.hpp"
#include "libha/admin/volume/cell_repair.hpp"
#include "libha/admin/volume/lease_times.hpp"
#include "libha/admin/volume/maintenance_hold.hpp"
#include "libha/admin/volume/move.hpp"
#include "libha/wire/slot.hpp"

using namespace wardom;
using namespace wardom::volume_admin;
using Catch::Contains;

namespace {

using Lines = std::vector<std::string>;

disk::VolumeFile open_volume(const std::string& path) {
  auto opened = disk::VolumeFile::open(path, disk::Access::read_write, {});
  REQUIRE(opened.has_value());
  return std::move(opened).value();
}

void set_state(const std::string& path, const VolumeState& state) {
  const auto volume = open_volume(path);
  REQUIRE(disk::change_superblocks(*volume.io(), path, {volume.geometry(), volume.state()},
                                   {volume.geometry(), state}));
}

template <class T>
void check_error(const Outcome<T>& outcome, ErrorKind kind, const std::string& part) {
  REQUIRE(outcome.has_error());
  CHECK_THAT(outcome.error().message, Contains(part));
  CHECK(outcome.error().kind == kind);
}

struct Site {
  Site() {
    auto geometry = fixture::geometry();
    geometry.t_f_ms = 1000;  // the timeouts derive from it
    geometry.l_late_ms = 0;
    REQUIRE(disk::format_volume(path, geometry, disk::Space::sparse));
  }

  AuditLog audit() {
    return {audit_file, [this](const std::string& line) { mirrored.push_back(line); }};
  }
  Progress progress() {
    return [this](Notice, const std::string& text) {
      if (on_progress) on_progress(text);
    };
  }
  // One command: it opens the volume anew.
  VolumeChange change() {
    return {lock.value(), path,       open_volume(path),           assurances,
            audit(),      progress(), [this] { return cancelled; }};
  }
  Outcome<ChangeResult> move() {
    auto one = change();
    return move_volume(one, {.target = target, .space = disk::Space::sparse});
  }
  Outcome<ChangeResult> hold() {
    auto one = change();
    return hold_volume(one, std::chrono::minutes{5});
  }
  // The value of `what` in each entry of the audit file.
  Lines audited() const {
    Lines steps;
    std::ifstream file(audit_file);
    for (std::string line; std::getline(file, line);)
      steps.emplace_back(boost::json::parse(line).at("what").as_string());
    return steps;
  }
  // One heartbeat of n3, which holds for the change that the superblocks state.
  void heartbeat() {
    const auto volume = open_volume(path);
    Slot slot;
    slot.host_name = "n3";
    slot.state = SlotState::up;
    slot.held = volume.state().change;
    slot.reaches = slot.held != 0;
    wire::Head head;
    head.volume = volume.geometry().volume_uuid;
    head.cell = wire::slot_cell(host);
    head.twin = wire::kTwinA;
    head.writer = host;
    head.incarnation = {4, {{9}}};
    head.sequence = Sequence{++heartbeats};
    REQUIRE(disk::write_image(*volume.io(), *volume.layout().offset(head.cell, head.twin),
                              wire::encode_extent(head, wire::encode_slot(slot, head.level))));
  }
  // n3 writes a heartbeat whenever the change polls, for as long as `alive` says so.
  Outcome<ChangeResult> move_with_host(const bool& alive) {
    heartbeat();
    VolumeChange one(lock.value(), path, open_volume(path), assurances, audit(), progress(), [&] {
      if (alive) heartbeat();
      return false;
    });
    return move_volume(one, {.target = target, .space = disk::Space::sparse});
  }

  const HostId host{3};
  const fixture::TemporaryDirectory folder;
  const std::string path{folder.file("volume")};
  const std::string target{folder.file("target")};
  std::string audit_file{folder.file("audit")};
  const Outcome<ChangeLock> lock{ChangeLock::acquire(folder.file("lock"))};
  Assurances assurances;
  std::function<void(const std::string&)> on_progress;
  bool cancelled{false};
  Lines mirrored;
  std::uint64_t heartbeats{0};
};

}  // namespace

TEST_CASE_METHOD(Site, "a_second_change_on_one_host_is_refused") {
  check_error(ChangeLock::acquire(folder.file("lock")), ErrorKind::refused, "another command");
}

TEST_CASE_METHOD(Site, "a_move_copies_only_while_the_volume_is_held_and_commits_afterwards") {
  bool copied = false;
  on_progress = [&](const std::string& text) {
    if (text != "copies") return;
    copied = true;
    CHECK(open_volume(path).state().use == VolumeUse::held);
    CHECK(open_volume(target).state().use == VolumeUse::incoming);
  };
  const auto result = move();
  REQUIRE(result.has_value());
  CHECK(result.value().end == ChangeEnd::moved);
  CHECK(copied);
  CHECK(open_volume(path).state().use == VolumeUse::moved);
  CHECK(open_volume(target).state().use == VolumeUse::in_use);
  CHECK(audited() == Lines{"begins", "is done"});
  CHECK(mirrored.size() == 2);
}

TEST_CASE_METHOD(Site, "a_silent_host_stops_a_move_unless_it_is_declared_gone") {
  heartbeat();
  check_error(move(), ErrorKind::refused, "n3 (slot 3): no heartbeat");
  CHECK_FALSE(std::filesystem::exists(target));
  assurances.gone_hosts = {host};
  const auto result = move();
  REQUIRE(result.has_value());
  CHECK(result.value().skipped_hosts == Lines{"n3 (slot 3), gone, you say"});
}

TEST_CASE_METHOD(Site, "a_host_that_dies_during_the_copy_undoes_the_move") {
  bool alive = true;
  on_progress = [&](const std::string& text) { alive = alive && text != "copies"; };
  check_error(move_with_host(alive), ErrorKind::failed, "no heartbeat any more; abandoned");
  CHECK(open_volume(path).state() == VolumeState{});
  CHECK_FALSE(disk::VolumeFile::open(target, disk::Access::read_only, {}).has_value());
  CHECK(audited() == Lines{"begins", "is abandoned"});
}

TEST_CASE_METHOD(Site, "a_change_that_another_command_has_taken_over_is_not_undone") {
  const VolumeState other{VolumeUse::held, 7, "", "n9", {}};
  bool alive = true;
  on_progress = [&](const std::string& text) {
    if (!text.starts_with("0 of 1 hosts hold")) return;
    alive = false;
    set_state(path, other);
  };
  check_error(move_with_host(alive), ErrorKind::failed, "somebody else has changed it");
  CHECK(open_volume(path).state() == other);
  CHECK(audited() == Lines{"begins"});
}

TEST_CASE_METHOD(Site, "a_move_that_is_cancelled_during_the_copy_is_undone") {
  heartbeat();
  assurances.gone_hosts = {host};
  on_progress = [&](const std::string& text) { cancelled = text == "copies"; };
  check_error(move(), ErrorKind::failed, "is in use as before");
  CHECK(open_volume(path).state() == VolumeState{});
}

TEST_CASE_METHOD(Site, "a_move_does_not_copy_to_a_target_that_another_command_has_formatted") {
  on_progress = [&](const std::string& text) {
    if (text == "0 of 0 hosts hold") set_state(target, {VolumeUse::incoming, 7, path, "n9", {}});
  };
  check_error(move(), ErrorKind::failed, "another command uses it; abandoned");
  CHECK(open_volume(path).state() == VolumeState{});
}

TEST_CASE_METHOD(Site, "a_move_that_was_interrupted_after_its_commit_is_completed") {
  REQUIRE(disk::format_volume(target, open_volume(path).geometry(), disk::Space::sparse,
                              {VolumeUse::incoming, 7, path, "n9", {}}));
  set_state(path, {VolumeUse::moved, 7, target, "n9", {}});
  check_error(change().abandon(), ErrorKind::refused, "that is decided");
  REQUIRE(move().has_value());
  CHECK(open_volume(target).state() == VolumeState{});
}

TEST_CASE_METHOD(Site, "the_change_of_another_host_is_undone_only_with_the_operators_assurance") {
  set_state(path, {VolumeUse::held, 7, "", "n9", {}});
  check_error(change().abandon(), ErrorKind::refused, "--other-is-gone");
  assurances.other_command_ended = true;
  auto one = change();
  const auto result = change_lease_times(one, {{}, 4000, timing_of(Profile::fast), "wardom.toml"});
  REQUIRE(result.has_value());
  CHECK(result.value().end == ChangeEnd::changed);
  CHECK(open_volume(path).geometry().l_late_ms == 4000);
  CHECK(audited() == Lines{"is abandoned", "begins", "is done"});
}

TEST_CASE_METHOD(Site, "nothing_is_held_without_an_audit_entry") {
  audit_file = folder.file("missing/audit");
  check_error(hold(), ErrorKind::failed, "cannot be put on record");
  CHECK(open_volume(path).state() == VolumeState{});
}

TEST_CASE_METHOD(Site, "a_failed_extension_of_a_planned_hold_leaves_the_volume_held") {
  REQUIRE(hold().has_value());
  // A host that joins during the extension, and is silent from then on.
  on_progress = [&](const std::string&) { heartbeat(); };
  check_error(hold(), ErrorKind::failed, "is still held");
  CHECK(disk::planned_hold(open_volume(path).state()).has_value());
}

TEST_CASE_METHOD(Site, "a_repair_is_refused_when_a_change_begins_before_it_is_confirmed") {
  const auto volume = open_volume(path);
  const auto cell = wire::superblock_cell();
  const auto damaged = [&] { return needs_rewrite(cell, read_extents(volume, cell).at(2)); };
  const disk::Buffer zeros(wire::kBlockBytes);
  REQUIRE(volume.io()->write(wire::kSuperblockOffsets[2], zeros.bytes()));
  const auto repair =
      CellRepair::prepare(volume, {path, Region::superblock, cell, {}, {}, {}}, progress());
  REQUIRE(repair.has_value());
  CHECK(damaged());
  SECTION("no change") {
    REQUIRE(repair.value().apply(audit(), progress()).has_value());
    CHECK_FALSE(damaged());
  }
  SECTION("a change") {
    REQUIRE(disk::write_superblocks(*volume.io(), {volume.geometry(), new_held_state("")}));
    check_error(repair.value().apply(audit(), progress()), ErrorKind::refused, "changed now");
    CHECK(mirrored.empty());
  }
}
