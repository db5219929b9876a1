// Real keepers and the real wardomctl on a volume that is rolled back or wiped under them.
#include <atomic>
#include <cstdlib>
#include <thread>

#include "keeper_fixture.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/core/model/no_lease.hpp"

namespace wardom::fixture {
namespace {

constexpr Cell kTableOf1{Region::table, 1};
constexpr Cell kTableOf2{Region::table, 2};

std::string snapshot_of(const Site& site) {
  std::ostringstream image;
  image << std::ifstream(site.volume, std::ios::binary).rdbuf();
  return image.str();
}

void put_back(const Site& site, const std::string& image) {
  std::fstream(site.volume, std::ios::binary | std::ios::in | std::ios::out) << image;
  ::sync();
}

wire::Bytes table_offering(const std::string& offer) {
  return wire::encode_table({{}, {offer}}, 4096, kFirstLevel).value();
}

// Reads until the table says `offer`. It may be unknown meanwhile, and never says anything else.
void await_table(Daemon& daemon, const Cell& cell, const std::string& offer) {
  const auto until = std::chrono::steady_clock::now() + kLimit;
  for (std::uint64_t turn = 100; std::chrono::steady_clock::now() < until; ++turn) {
    daemon.publish(turn);
    const auto read = daemon.read(turn, {cell}).cells.at(0);
    REQUIRE(read.status != port::CellStatus::empty);
    if (read.status == port::CellStatus::valid) {
      REQUIRE(read.payload == table_offering(offer));
      return;
    }
    daemon.heartbeat();
  }
  FAIL("the table is not written again");
}

int restore_from(const Site& site, const std::string& host, const std::string& more = "") {
  const auto command = std::string(WARDOMCTL) + " volume restore --config " + site.config +
                       " --run-dir " + site.run_dir(host) + " --audit-file " +
                       site.directory.file("audit") + " " + more;
  const int status = std::system(command.c_str());  // NOLINT(cert-env33-c): the test's own words
  return WEXITSTATUS(status);
}

disk::VolumeFile open_volume(const std::string& path) {
  return disk::VolumeFile::open(path, disk::Access::read_write, {}).value();
}

// Slot 1, as a host of the domain would have left it.
void write_slot_1(const Site& site, std::uint64_t sequence, const Slot& slot) {
  const auto volume = open_volume(site.volume);
  wire::Head head;
  head.volume = volume.geometry().volume_uuid;
  head.cell = wire::slot_cell(HostId{1});
  head.twin = sequence % 2 == 0 ? wire::kTwinA : wire::kTwinB;
  head.writer = HostId{1};
  head.domain = DomainId{1};
  head.incarnation = {6, {}};
  head.sequence = Sequence{sequence};
  REQUIRE(disk::write_image(*volume.io(), volume.layout().offset(head.cell, head.twin).value(),
                            wire::encode_extent(head, wire::encode_slot(slot, kFirstLevel))));
}

Slot leased_slot() {
  Slot slot;
  slot.state = SlotState::up;
  slot.t_f_ms = quick_geometry().t_f_ms;
  slot.w_ms = 500;
  return slot;
}

// Host 2 serves a daemon and watches slot 1, which stands still.
struct Watcher {
  Watcher() {
    site.format();
    start();
  }
  void start() {
    daemon.reset();
    keeper.emplace(site.config, "n2", site.run_dir("2"));
    daemon.emplace(keeper->socket(), HostId{2});
    daemon->ready();
  }
  Slot slot_1() {
    const auto read = daemon->read(1, {{Region::slot, 1}});
    return slot_in(read.cells.at(0));
  }
  void roll_back_one_write() {
    const auto snapshot = snapshot_of(site);
    REQUIRE(daemon->write(2, kTableOf2, table_offering("new")).acknowledged);
    put_back(site, snapshot);
    await_table(*daemon, kTableOf2, "new");
  }
  void wipe() const { put_back(site, std::string(snapshot_of(site).size(), '\0')); }
  Site site;
  std::optional<KeeperProcess> keeper;
  std::optional<Daemon> daemon;
};

// Host 2 has written its table twice, with a snapshot in between; host 1 has read the second.
struct Migrated {
  Migrated() {
    site.format();
    first.emplace(site.config, "n1", site.run_dir("1"));
    second.emplace(site.config, "n2", site.run_dir("2"));
    Daemon one(first->socket());
    Daemon two(second->socket(), HostId{2});
    one.ready();
    two.ready();
    REQUIRE(two.write(1, kTableOf2, table_offering("old")).acknowledged);
    snapshot = snapshot_of(site);
    REQUIRE(two.write(2, kTableOf2, table_offering("new")).acknowledged);
    REQUIRE(one.write(3, kTableOf1, table_offering("own")).acknowledged);
    REQUIRE(one.read(4, {kTableOf2, {Region::slot, 2}}).cells[0].payload == table_offering("new"));
  }
  Site site;
  std::optional<KeeperProcess> first;
  std::optional<KeeperProcess> second;
  std::string snapshot;
};

}  // namespace

TEST_CASE("keepers_write_again_what_a_rollback_has_taken") {
  Migrated hosts;
  put_back(hosts.site, hosts.snapshot);
  hosts.first->wait_for("was rolled back or wiped");
  hosts.second->wait_for("table 2 is written again");  // with no daemon there
  Daemon daemon(hosts.first->socket());
  daemon.ready();
  await_table(daemon, kTableOf1, "own");
  await_table(daemon, kTableOf2, "new");
}

TEST_CASE("keeper_that_starts_on_a_rolled_back_volume_serves_nothing_outdated") {
  Migrated hosts;
  const auto beaten = hosts.site.slot(2).sequence;
  hosts.second->end(SIGTERM);
  put_back(hosts.site, hosts.snapshot);
  hosts.second.emplace(hosts.site.config, "n2", hosts.site.run_dir("2"));
  Daemon daemon(hosts.second->socket(), HostId{2});
  daemon.ready();
  CHECK(daemon.heartbeat().sequence > beaten);
  await_table(daemon, kTableOf2, "new");
}

TEST_CASE("restore_puts_back_the_cells_of_a_host_that_is_down") {
  Migrated hosts;
  hosts.second->end(SIGKILL);
  const bool wipes = GENERATE(false, true);
  put_back(hosts.site, wipes ? std::string(hosts.snapshot.size(), '\0') : hosts.snapshot);
  Daemon daemon(hosts.first->socket());
  daemon.ready();
  const auto until = std::chrono::steady_clock::now() + kLimit;
  const auto advised = [&] {
    const auto told = daemon.troubles().troubles;
    return !told.empty() && told[0].remedy.find("volume restore") != std::string::npos;
  };
  while (!advised()) REQUIRE(std::chrono::steady_clock::now() < until);
  CHECK(daemon.read(5, {kTableOf2}).cells[0].status == port::CellStatus::damaged);
  CHECK(restore_from(hosts.site, "none") == 1);
  REQUIRE(restore_from(hosts.site, "1") == 0);
  await_table(daemon, kTableOf1, "own");
  await_table(daemon, kTableOf2, "new");
  CHECK(hosts.site.slot(2).incarnation.number == 1);
}

TEST_CASE("a_slot_that_has_not_moved_since_a_rollback_publishes_no_lease") {
  const Site site;
  site.format();
  write_slot(site, 7);
  KeeperProcess keeper(site.config, "n2", site.run_dir("2"));
  Daemon daemon(keeper.socket(), HostId{2});
  daemon.ready();
  const auto lease = [&] { return slot_in(daemon.read(1, {{Region::slot, 1}}).cells[0]).w_ms; };
  CHECK(lease() == 500);
  const auto snapshot = snapshot_of(site);
  REQUIRE(daemon.write(2, kTableOf2, table_offering("new")).acknowledged);
  put_back(site, snapshot);
  await_table(daemon, kTableOf2, "new");
  CHECK(lease() == 0);
  write_slot(site, 8);
  CHECK(lease() == 500);
}

TEST_CASE_METHOD(Watcher, "a_slot_from_before_a_rollback_does_not_call_its_host_idle") {
  auto idle = leased_slot();
  publish_no_lease(idle, NoLease::idle);
  write_slot_1(site, 7, idle);
  REQUIRE(says(slot_1(), NoLease::idle));
  SECTION("as the daemon is told") {
    roll_back_one_write();
    CHECK_FALSE(says(slot_1(), NoLease::idle));
  }
  SECTION("as it is restored") {
    wipe();
    REQUIRE(restore_from(site, "2") == 0);
    CHECK_FALSE(says(slot_in(site.slot(1)), NoLease::idle));
  }
}

// Only the superblocks and slot 1 go back: as where a heartbeat comes before the next read-back.
TEST_CASE_METHOD(Watcher, "a_rollback_that_undoes_a_hold_is_noticed") {
  write_slot_1(site, 7, leased_slot());
  const auto volume = open_volume(site.volume);
  const wire::Superblock in_use{volume.geometry(), {}};
  const wire::Superblock held{volume.geometry(),
                              disk::to_state(disk::plan_hold("n1", 1h, WallTime{0}), 7, {})};
  REQUIRE(disk::change_superblocks(*volume.io(), site.volume, in_use, held));
  wait_for_slot(site, 2, [](const Slot& slot) { return slot.held == 7; });
  const bool rolled_back = GENERATE(false, true);
  REQUIRE((rolled_back ? disk::write_superblocks(*volume.io(), in_use)
                       : disk::change_superblocks(*volume.io(), site.volume, held, in_use)));
  daemon->ready();
  CHECK(slot_1().w_ms == (rolled_back ? 0 : 500));
}

TEST_CASE_METHOD(Watcher, "a_restarted_keeper_knows_which_slots_have_not_moved_since_a_rollback") {
  write_slot_1(site, 7, leased_slot());
  roll_back_one_write();
  REQUIRE(slot_1().w_ms == 0);
  const bool moves = GENERATE(false, true);
  if (moves) write_slot_1(site, 8, leased_slot());
  REQUIRE(keeper->end(SIGTERM) == 0);
  start();
  CHECK(slot_1().w_ms == (moves ? 500 : 0));
}

TEST_CASE_METHOD(Watcher, "a_host_that_left_and_came_back_is_not_restored_as_left") {
  Slot left;
  left.state = SlotState::left;
  write_slot_1(site, 7, left);
  REQUIRE(slot_1().state == SlotState::left);
  REQUIRE(keeper->end(SIGTERM) == 0);
  write_slot_1(site, 8, leased_slot());
  start();
  REQUIRE(slot_1().state == SlotState::up);
  wipe();
  REQUIRE(restore_from(site, "2") == 0);
  CHECK(slot_in(site.slot(1)).state == SlotState::up);
}

TEST_CASE_METHOD(Watcher, "restore_refuses_a_file_that_was_never_the_volume") {
  Site other;
  const std::string guest_disk = "QFI\xfb" + std::string(1 << 20, 'x');
  std::ofstream(other.volume, std::ios::binary) << guest_disk;
  CHECK(restore_from(site, "2", other.volume) == 3);
  CHECK((snapshot_of(other) == guest_disk));
  REQUIRE(keeper->end(SIGTERM) == 0);
  CHECK(restore_from(site, "2", other.volume + " --force") == 0);
}

TEST_CASE("keeper_waits_for_the_restore_of_a_volume_that_comes_back_blank") {
  const Site site;
  site.format();
  const Faults faults(site.directory.file("faults"));
  KeeperProcess keeper(site.config, "n2", site.run_dir("2"), {}, &faults);
  Daemon daemon(keeper.socket(), HostId{2});
  daemon.ready();
  REQUIRE(daemon.write(1, kTableOf2, table_offering("new")).acknowledged);
  faults.set("fail-reads");
  faults.set("fail-writes");
  daemon.publish(1);
  keeper.wait_for("opens the volume anew");
  put_back(site, std::string(snapshot_of(site).size(), '\0'));
  daemon.publish(2);
  faults.clear("fail-writes");
  faults.clear("fail-reads");
  REQUIRE_FALSE(keeper.exit_within(400ms));
  std::atomic<std::uint64_t> progress{2};
  // The keeper kills a daemon that shows no progress: this process.
  const std::jthread turns([&](const std::stop_token& stop) {
    while (!stop.stop_requested() && ::poll(nullptr, 0, 50) == 0) daemon.publish(++progress);
  });
  REQUIRE(restore_from(site, "2") == 0);
  keeper.wait_for("goes on as incarnation");
  CHECK(daemon.read(2, {kTableOf2}).cells.at(0).payload == table_offering("new"));
}

TEST_CASE("restore_fails_while_a_beating_host_does_not_write_its_lost_cell_again") {
  Migrated hosts;
  hosts.second->end(SIGTERM);
  std::filesystem::remove_all(hosts.site.run_dir("2") + "/cells");  // as a boot does
  put_back(hosts.site, hosts.snapshot);
  hosts.second.emplace(hosts.site.config, "n2", hosts.site.run_dir("2"));
  hosts.second->wait_for("goes on as incarnation");
  CHECK(restore_from(hosts.site, "1") == 1);
  hosts.second->end(SIGTERM);
  REQUIRE(restore_from(hosts.site, "1") == 0);
  Daemon daemon(hosts.first->socket());
  daemon.ready();
  await_table(daemon, kTableOf2, "new");
}

TEST_CASE_METHOD(Watcher, "the_statement_of_a_vote_lapses_only_without_a_daemon") {
  daemon->publish(1, LockVersion{7}, 1ms);
  for (int beats = 0; daemon->heartbeat().votes_under != LockVersion{7}; ++beats)
    REQUIRE(beats < 100);
  for (int beats = 0; beats < 3; ++beats) CHECK(daemon->heartbeat().votes_under == LockVersion{7});
  daemon.reset();
  wait_for_slot(site, 2, [](const Slot& slot) { return slot.votes_under == LockVersion{}; });
}

}  // namespace wardom::fixture
