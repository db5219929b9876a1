// wardom-keeper with a watchdog, under a planned hold and while its host is idle.
#include <atomic>
#include <thread>

#include "keeper_fixture.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/core/model/no_lease.hpp"

using namespace wardom;
using namespace wardom::fixture;
using namespace std::chrono_literals;

namespace {

template <class Done>
bool happens_within(std::chrono::milliseconds limit, Done done) {
  const auto until = std::chrono::steady_clock::now() + limit;
  while (!done() && std::chrono::steady_clock::now() < until) ::poll(nullptr, 0, 10);
  return done();
}

// The other end of the lab's watchdog. It resets nothing, but tells whether it would have.
class TestWatchdog {
 public:
  static constexpr auto kTimeout = 5s;

  explicit TestWatchdog(const std::string& path)
      : socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(&address.sun_path[0], sizeof address.sun_path - 1);
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    thread_ = std::jthread([this](const std::stop_token& stop) { serve(stop); });
  }
  ~TestWatchdog() {
    thread_ = {};
    ::close(socket_);
  }
  TestWatchdog(const TestWatchdog&) = delete;
  TestWatchdog& operator=(const TestWatchdog&) = delete;

  bool armed() const { return armed_; }
  bool fired() const { return fired_; }

 private:
  void serve(const std::stop_token& stop) {
    auto fed = std::chrono::steady_clock::now();
    while (!stop.stop_requested()) {
      pollfd ready{socket_, POLLIN, 0};
      std::array<char, 64> word{};
      if (::poll(&ready, 1, 20) > 0 && ::recv(socket_, word.data(), word.size() - 1, 0) > 0) {
        fed = std::chrono::steady_clock::now();
        if (word[0] != 'f') armed_ = word[0] == 'a';
      }
      if (armed_ && std::chrono::steady_clock::now() - fed > kTimeout) fired_ = true;
    }
  }

  int socket_;
  std::atomic<bool> armed_{false};
  std::atomic<bool> fired_{false};
  std::jthread thread_;
};

bool leased(const Slot& slot) { return slot.w_ms != 0; }
bool idle(const Slot& slot) { return says(slot, NoLease::idle); }
bool released(const Slot& slot) { return slot.state == SlotState::released; }
bool resting(const Slot& slot) { return says(slot, NoLease::hold_acknowledged); }

// Host 1 publishes a lease and serves a daemon.
struct LeasedHost {
  Site site;
  Faults faults{site.directory.file("faults")};
  TestWatchdog watchdog{site.directory.file("watchdog")};
  std::optional<KeeperProcess> keeper;
  std::optional<Daemon> daemon;
  Incarnation incarnation;
  GuestId guest{};
  std::uint64_t progress{0};

  LeasedHost() {
    guest.bytes[0] = 1;
    site.format();
    std::ofstream(site.config, std::ios::app)
        << "[watchdog]\ndevice = \"" << site.directory.file("watchdog")
        << "\"\ntimeout = \"5s\"\nlab = true\n";
    start();
    daemon.emplace(keeper->socket());
    incarnation = daemon->ready().incarnation;
    wait_for_slot(site, 1, leased);
  }
  void start() {
    keeper.emplace(site.config, "n1", site.run_dir("1"), std::vector<std::string>{}, &faults);
  }
  disk::VolumeFile volume() const {
    return disk::VolumeFile::open(site.volume, disk::Access::read_write, {}).value();
  }
  void hold(std::chrono::seconds length) {
    REQUIRE(daemon->list_start(1, guest).listed);
    const auto opened = volume();
    const auto state = disk::to_state(disk::plan_hold("n2", length, WallTime{0}), 7, {});
    REQUIRE(disk::change_superblocks(*opened.io(), site.volume, {opened.geometry(), {}},
                                     {opened.geometry(), state}));
    wait_for_slot(site, 1, resting);
  }
  void fail_storage(bool fails) const {
    for (const char* name : {"fail-reads", "fail-writes"})
      if (fails)
        faults.set(name);
      else
        faults.clear(name);
  }
  // The keeper kills a daemon that has acted and shows no progress: this process.
  Slot slot() {
    daemon->publish(++progress);
    return wait_for_slot(site, 1, [](const Slot&) { return true; });
  }
  void await_idle() {
    wait_for_slot(site, 1, idle);
    keeper->wait_for("this host is idle");
  }
  void await_refusal(const std::string& text) {
    const auto until = std::chrono::steady_clock::now() + kLimit;
    std::string reason;
    while (reason.find(text) == std::string::npos && std::chrono::steady_clock::now() < until)
      reason = daemon->lost().reason;
    REQUIRE_THAT(reason, Catch::Contains(text));
  }
};

}  // namespace

TEST_CASE_METHOD(LeasedHost, "keeper_stopped_while_armed_says_when_the_host_is_reset") {
  REQUIRE(daemon->list_start(1, guest).listed);
  REQUIRE(keeper->end(SIGTERM) == 0);
  CHECK_THAT(keeper->wait_for("stopped by a signal"), Catch::Contains("will be RESET") &&
                                                          Catch::Contains("5 to 6 s after") &&
                                                          Catch::Contains("wardomctl volume hold"));
  CHECK(watchdog.armed());
}

TEST_CASE_METHOD(LeasedHost, "keeper_stopped_under_a_planned_hold_disarms_until_that_ends") {
  hold(3s);
  await_refusal("held for planned work by n2 until 1970-01-01T00:00:03Z");
  fail_storage(true);
  REQUIRE(keeper->end(SIGTERM) == 0);
  keeper->wait_for("the watchdog is disarmed");
  CHECK(happens_within(kLimit, [&] { return !watchdog.armed(); }));
  start();
  await_refusal("it cannot be opened now");
  CHECK_FALSE(happens_within(4s, [&] { return volume().state().use != VolumeUse::held; }));
  fail_storage(false);
  keeper->wait_for("goes on as incarnation");
  CHECK_FALSE(happens_within(1s, [&] { return watchdog.armed(); }));
  keeper->wait_for("it is lifted");
  wait_for_slot(site, 1, leased);
  CHECK(daemon->ready().incarnation == incarnation);
  CHECK(watchdog.armed());
  CHECK_FALSE(watchdog.fired());
}

TEST_CASE_METHOD(LeasedHost, "keeper_ends_a_planned_hold_only_through_a_working_volume") {
  hold(1s);
  faults.set("hang");
  CHECK_FALSE(happens_within(
      8s, [&] { return watchdog.fired() || volume().state().use != VolumeUse::held; }));
  faults.clear("hang");
  wait_for_slot(site, 1, leased);
  CHECK(volume().state() == VolumeState{});
  CHECK(daemon->ready().incarnation == incarnation);
}

TEST_CASE_METHOD(LeasedHost, "idle_keeper_takes_its_lease_before_it_lists_or_writes") {
  await_idle();
  REQUIRE(daemon->write(1, {Region::table, 1}, payload_for(Region::table)).acknowledged);
  CHECK(leased(slot()));
  REQUIRE(happens_within(kLimit, [&] { return idle(slot()); }));
  REQUIRE(daemon->list_start(2, guest).listed);
  CHECK(leased(slot()));
  CHECK_FALSE(happens_within(4s, [&] { return idle(slot()); }));
}

TEST_CASE_METHOD(LeasedHost, "keeper_with_a_claim_or_the_lock_is_not_idle") {
  const auto ballot_cell = wire::ballot_cell(quick_geometry(), DomainId{1}, HostId{1});
  SECTION("a claim") {
    HostTable table;
    auto& entry = table.guests.emplace_back();
    entry.guest = guest;
    entry.name = "g";
    entry.generation = Generation{1};
    entry.phase = GuestPhase::claimed;
    entry.holder = incarnation;
    REQUIRE(
        daemon->write(1, {Region::table, 1}, wire::encode_table(table, 4096, kFirstLevel).value())
            .acknowledged);
  }
  SECTION("the lock") {
    Ballot ballot;
    ballot.decided = LockVersion{1};
    ballot.value = {{HostId{1}, incarnation, {}}, {{HostId{1}}}};
    REQUIRE(daemon->write(1, ballot_cell, wire::encode_ballot(ballot).value()).acknowledged);
  }
  CHECK_FALSE(happens_within(4s, [&] { return idle(slot()); }));
}

TEST_CASE_METHOD(LeasedHost, "idle_keeper_without_the_volume_refuses_starts_and_stays_up") {
  await_idle();
  faults.set("hang");
  ::poll(nullptr, 0, 200);  // a heartbeat that had passed the fault ends
  CHECK_FALSE(daemon->list_start(1, guest).listed);
  keeper->wait_for("is released");
  CHECK_FALSE(happens_within(7s, [&] { return watchdog.fired(); }));
  faults.clear("hang");
  wait_for_slot(site, 1, released);
  CHECK_FALSE(daemon->list_start(2, guest).listed);
}

TEST_CASE_METHOD(LeasedHost, "idle_keeper_that_is_stopped_disarms_and_its_window_counts_on") {
  await_idle();
  REQUIRE(keeper->end(SIGTERM) == 0);
  CHECK(happens_within(kLimit, [&] { return !watchdog.armed(); }));
  SECTION("started again at once") {
    start();
    wait_for_slot(site, 1, leased);
    CHECK(daemon->ready().incarnation == incarnation);
    CHECK(watchdog.armed());
  }
  SECTION("started again after the window") {
    CHECK_FALSE(happens_within(2s, [&] { return watchdog.armed(); }));
    start();
    wait_for_slot(site, 1, released);
  }
  CHECK_FALSE(watchdog.fired());
}

// The command waits T_F/2 for the stopped host, and the hold ends meanwhile.
TEST_CASE_METHOD(LeasedHost, "a_hold_that_ends_while_it_is_extended_is_not_called_held") {
  hold(1h);
  REQUIRE(keeper->end(SIGTERM) == 0);
  const auto said = site.directory.file("said");
  const auto command = std::string(WARDOMCTL) + " volume hold --for 1h --config " + site.config +
                       " --audit-file " + site.directory.file("audit") + " 2>" + said;
  int status = 0;
  {
    // NOLINTNEXTLINE(cert-env33-c): the test's own words
    const std::jthread extends([&] { status = std::system(command.c_str()); });
    ::poll(nullptr, 0, 600);
    const auto opened = volume();
    REQUIRE(disk::change_superblocks(*opened.io(), site.volume, {opened.geometry(), opened.state()},
                                     {opened.geometry(), {}}));
  }
  if (status == 0) return;  // it began after the end, and made a hold of its own
  std::ostringstream text;
  text << std::ifstream(said).rdbuf();
  CHECK_THAT(text.str(), Catch::Contains("is NOT held"));
}

TEST_CASE_METHOD(LeasedHost, "idle_keeper_that_is_released_acknowledges_a_planned_hold") {
  await_idle();
  faults.set("hang");
  keeper->wait_for("is released");
  faults.clear("hang");
  wait_for_slot(site, 1, released);
  const auto opened = volume();
  const auto state = disk::to_state(disk::plan_hold("n2", 1h, WallTime{0}), 7, {});
  REQUIRE(disk::change_superblocks(*opened.io(), site.volume, {opened.geometry(), {}},
                                   {opened.geometry(), state}));
  wait_for_slot(site, 1, resting);
  CHECK_FALSE(watchdog.fired());
}
