// Faults that come and go: when they are named, on which host, and when they clear.
#include <algorithm>
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "libha/adapters/host/probes/qemu_watch.hpp"
#include "libha/features/status/flap_watch.hpp"
#include "libha/features/status/link_problems.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"

namespace wardom::daemon {
namespace {

using Signs = std::vector<wire::Observation>;
constexpr HostId kFlapper{2};

// Ten turns a second, each with a heartbeat on the volume and the peer's beats on both links.
struct Flapping {
  FlapWatch watch{Timing{}};
  Instant now{std::chrono::hours{1}};
  Beat beat;
  bool mgmt{true};
  bool disk{true};
  bool peer_runs{true};

  Flapping() {
    beat.from = kFlapper;
    beat.run = 1;
    run(10);
  }
  void run(int turns) {
    for (; turns > 0; --turns) {
      now = now + std::chrono::milliseconds{100};
      std::vector<runtime::Arrival> arrivals;
      if (disk) arrivals.emplace_back(port::HeartbeatDone{});
      watch.on_turn(arrivals, now);
      if (!peer_runs) continue;
      beat.sequence = beat.sequence.next();
      for (const Link link : {Link::mgmt, Link::storage}) {
        beat.link = link;
        if (mgmt || link == Link::storage) watch.on_beat(beat, now);
      }
    }
  }
  void interrupt(bool& part, int turns, int times) {
    for (; times > 0; --times) {
      part = false;
      run(turns);
      part = true;
      run(20);
    }
  }
  void take(const std::vector<runtime::Arrival>& arrivals) { watch.on_turn(arrivals, now); }
  Signs signs() const { return watch.observations(now); }
  std::vector<wire::ShownProblem> problems() const {
    std::vector<core::Problem> list;
    watch.add_problems(list, HostId{1}, now);
    return in_words(list);
  }
};

}  // namespace

TEST_CASE("a_link_flaps_from_its_third_outage_until_five_quiet_minutes") {
  Flapping f;
  f.interrupt(f.mgmt, 600, 1);
  f.interrupt(f.mgmt, 20, 1);
  CHECK(f.signs().empty());
  f.interrupt(f.mgmt, 20, 1);
  CHECK(f.signs() == Signs{{kFlapper, wire::Sign::mgmt_flaps}});
  f.run(2900);
  f.interrupt(f.mgmt, 20, 1);
  f.run(2900);
  CHECK(f.signs().size() == 1);
  f.run(100);
  CHECK(f.signs().empty());
}

TEST_CASE("outages_far_apart_are_no_flapping") {
  Flapping f;
  for (int i = 0; i < 4; ++i) {
    f.interrupt(f.mgmt, 20, 1);
    f.run(1600);
    CHECK(f.signs().empty());
  }
}

TEST_CASE("a_link_that_drops_single_beats_is_lossy") {
  Flapping f;
  f.interrupt(f.mgmt, 1, 9);
  CHECK(f.signs().empty());
  f.interrupt(f.mgmt, 1, 1);
  CHECK(f.signs() == Signs{{kFlapper, wire::Sign::mgmt_lossy}});
}

TEST_CASE("a_stall_of_either_daemon_is_no_fault_of_a_link_or_disk") {
  Flapping f;
  f.interrupt(f.peer_runs, 20, 10);
  for (int i = 0; i < 10; ++i) {
    f.now = f.now + std::chrono::seconds{3};
    f.beat.sequence.value += 30;  // the socket's buffer has overflowed
    f.run(10);
  }
  CHECK(f.signs().empty());
  CHECK(f.problems().empty());
}

TEST_CASE("a_disk_heartbeat_that_keeps_stalling_is_named") {
  Flapping f;
  f.interrupt(f.disk, 20, 3);
  CHECK(f.problems().empty());
  f.interrupt(f.disk, 20, 1);
  CHECK(f.problems().at(0).what.starts_with("its disk heartbeat is flapping"));
  CHECK(f.problems().at(0).remedy.ends_with("clears 5 min after the last time"));
}

TEST_CASE("crashes_of_a_daemon_count_but_not_orderly_restarts_or_reboots") {
  Flapping f;
  const auto restart = [&](bool orderly, bool reboot) {
    for (int i = 0; i < 4; ++i) {
      f.beat.restarting = orderly;
      f.run(1);
      f.beat.restarting = false;
      ++f.beat.run;
      f.beat.sequence = {};
      if (reboot) ++f.beat.incarnation.number;
      f.run(10);
    }
  };
  restart(true, false);
  restart(false, true);
  CHECK(f.signs().empty());
  restart(false, false);
  CHECK(f.signs() == Signs{{kFlapper, wire::Sign::crashes}});
}

TEST_CASE("a_service_that_keeps_restarting_is_named_but_not_a_hold_or_one_long_outage") {
  Flapping f;
  for (int i = 0; i < 6; ++i)
    f.take({port::VolumeLost{"held", VolumeFault::planned_hold}, port::VolumeReady{},
            port::RingLost{"gone"}});
  f.take({port::RingMembers{}});
  CHECK(f.problems().empty());
  for (int i = 0; i < 5; ++i)
    f.take({port::VolumeLost{"closed"}, port::VolumeReady{}, port::HypervisorDown{"gone"},
            port::HypervisorUp{}, port::RingLost{"gone"}, port::RingMembers{}});
  const auto problems = f.problems();
  REQUIRE(problems.size() == 3);
  CHECK(problems[0].what.starts_with("wardom-keeper keeps restarting"));
  CHECK(problems[1].what.starts_with("libvirt keeps restarting"));
  CHECK(problems[2].what.starts_with("corosync keeps restarting"));
}

TEST_CASE("a_link_fault_is_put_on_the_host_that_the_pairs_have_in_common") {
  const auto located = [](std::uint16_t hosts, const std::function<bool(int, int)>& broken) {
    HostPairs pairs;
    for (std::uint16_t a = 1; a <= hosts; ++a)
      for (std::uint16_t b = 1; b < a; ++b)
        if (broken(b, a)) pairs.emplace(HostId{b}, HostId{a});
    std::vector<std::vector<int>> all;
    for (const auto& fault : locate_faults(pairs, hosts)) {
      all.emplace_back();
      for (const HostId host : fault.at) all.back().push_back(host.value);
    }
    return all;
  };
  using Places = std::vector<std::vector<int>>;
  CHECK(located(3, [](int a, int b) { return a == 2 || b == 2; }) == Places{{2}});
  CHECK(located(128, [](int a, int b) { return a == 7 || b == 7 || b == 128; }) ==
        Places{{7}, {128}});
  CHECK(located(2, [](int, int) { return true; }) == Places{{1, 2}});
  CHECK(located(4, [](int a, int b) { return a == 1 && b == 3; }) == Places{{1, 3}});
  CHECK(located(4, [](int, int) { return true; }) == Places{{1, 2, 3, 4}});
}

TEST_CASE("a_qemu_is_hung_when_it_stays_stopped_or_blocked") {
  const needs_test::Storage folder;
  std::filesystem::create_directory(folder.root + "/77");
  QemuWatch watch(folder.root);
  Instant now{};
  const GuestId guest{};
  const auto hung_after = [&](int looks, const char* state, bool progresses) {
    for (int i = 0; i < looks; ++i) {
      std::ofstream(folder.root + "/77/status")
          << "Name:\tqemu\nState:\t" << state << "\nvoluntary_ctxt_switches:\t"
          << (progresses ? i + 1 : 0) << "\n";
      now = now + std::chrono::seconds{1};
      watch.look({{guest, 77}}, now);
    }
    return watch.hung(guest) != nullptr;
  };
  CHECK_FALSE(hung_after(2, "T (stopped)", false));
  CHECK(hung_after(1, "T (stopped)", false));
  CHECK_FALSE(hung_after(20, "S (sleeping)", false));
  CHECK_FALSE(hung_after(20, "D (disk sleep)", true));
  CHECK(hung_after(11, "D (disk sleep)", false));
  watch.look({}, now);
  CHECK(watch.hung(guest) == nullptr);
}

}  // namespace wardom::daemon
