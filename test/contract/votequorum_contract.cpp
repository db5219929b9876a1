// VotequorumDevice against real corosyncs, each in namespaces of its own.
#include <corosync/votequorum.h>

#include <atomic>
#include <ctime>
#include <thread>

#include "corosync_hosts.hpp"
#include "libha/adapters/cluster/corosync/cmap_handles.hpp"
#include "libha/adapters/cluster/corosync/votequorum_device.hpp"

using namespace corosyncs;

namespace {

const std::string kProvider = "  provider: corosync_votequorum\n";

std::string device(const std::string& model, int timeout_ms = 2000,
                   const std::string& more = "") {
  return kProvider + "  device {\n" + more + "    model: " + model + "\n    timeout: " +
         std::to_string(timeout_ms) + "\n    sync_timeout: 4000\n  }\n";
}

Instant raw_now() {
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC_RAW, &time);
  return {std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec}};
}

// A VotequorumDevice inside a host, and everything that it has told.
class Device {
 public:
  Device(const Ring& ring, int host) {
    ring.hosts.host(host).inside([&] {
      adapter = std::make_unique<VotequorumDevice>(
          port::QuorumDeviceEvents{[this](core::DeviceSet e) { keep(set, std::move(e)); },
                                   [this](core::DeviceLost e) { keep(lost, std::move(e)); },
                                   [this](core::RingFormed e) { keep(rings, std::move(e)); },
                                   [this](core::VoteTaken e) { keep(taken, std::move(e)); }});
    });
  }
  ~Device() { adapter.reset(); }  // its thread fills what is below

  template <class Look>
  auto look(Look what) {
    const std::lock_guard lock(mutex_);
    return what();
  }

  bool is_set(std::chrono::milliseconds timeout, std::chrono::milliseconds limit = 15s) {
    return eventually(
        [&] { return look([&] { return !set.empty() && set.back().timeout == timeout; }); },
        limit);
  }
  bool lost_with(const std::string& words, std::chrono::milliseconds limit = 15s) {
    return eventually(
        [&] {
          return look([&] {
            return !lost.empty() && lost.back().reason.find(words) != std::string::npos;
          });
        },
        limit);
  }
  // It was told, after so many other words, that corosync keeps no vote any more.
  bool forgotten_since(std::size_t words, std::chrono::milliseconds limit = 2s) {
    return eventually(
        [&] {
          return look([&] {
            return std::any_of(lost.begin() + static_cast<std::ptrdiff_t>(words), lost.end(),
                               [](const auto& one) { return one.forgotten; });
          });
        },
        limit);
  }
  std::size_t losses() {
    return look([&] { return lost.size(); });
  }
  // The newest ring has these nodes.
  bool in_ring(const Ids& nodes, std::chrono::milliseconds limit = 15s) {
    return eventually(
        [&] { return look([&] { return !rings.empty() && rings.back().nodes == nodes; }); },
        limit);
  }
  core::RingFormed ring() {
    return look([&] { return rings.back(); });
  }
  // Gives a vote in this ring and waits for the answer.
  core::VoteTaken votes(bool cast, const RingId& in, Instant until = Instant::never()) {
    const Ticket ticket{++last_};
    adapter->vote({ticket, in, cast, until});
    core::VoteTaken answer;
    CHECK(eventually(
        [&] {
          return look([&] {
            if (taken.empty() || taken.back().ticket != ticket) return false;
            answer = taken.back();
            return true;
          });
        },
        5s));
    return answer;
  }
  core::VoteTaken votes(bool cast) { return votes(cast, ring().ring); }

  std::unique_ptr<VotequorumDevice> adapter;
  std::vector<core::DeviceSet> set;
  std::vector<core::DeviceLost> lost;
  std::vector<core::RingFormed> rings;
  std::vector<core::VoteTaken> taken;

 private:
  template <class Kept, class Event>
  void keep(std::vector<Kept>& into, Event event) {
    const std::lock_guard lock(mutex_);
    into.push_back(std::move(event));
  }
  std::mutex mutex_;
  std::uint64_t last_{0};
};

// The corosync of that host has heard that the node casts the device's vote.
bool sees_vote(const Ring& ring, int host, unsigned node) {
  votequorum_info info{};
  ring.hosts.host(host).inside([&] {
    votequorum_handle_t votes = 0;
    if (votequorum_initialize(&votes, nullptr) != CS_OK) return;
    votequorum_getinfo(votes, node, &info);
    votequorum_finalize(votes);
  });
  return (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
}

// When the adapter of a host that joins begins.
enum class Begins { in_sync, at_link_up, before_corosync };

// Host 3 joins hosts 1 and 2 over a link on which the sync takes seconds. Only a corosync that has
// never heard of host 3 can abort, so each join has a ring of its own.
void join_over_slow_link(Begins begins) {
  Ring ring(3, device("wardom"), 3000);
  if (!possible(&ring)) return;
  REQUIRE(ring.hosts.fabric().run({sandbox::find_program("tc"), "qdisc", "add", "dev", "h3l0",
                                   "root", "tbf", "rate", "48kbit", "burst", "1600", "latency",
                                   "3s"}));
  for (int id : {1, 2}) ring.start(id);
  Device one(ring, 1), two(ring, 2);
  for (Device* each : {&one, &two}) REQUIRE(each->in_ring(ids({1, 2}), 30s));

  std::optional<Device> three;
  if (begins == Begins::before_corosync) three.emplace(ring, 3);
  ring.start(3);
  if (begins == Begins::at_link_up) REQUIRE(ring.logs(3, "link: 0 is up"));
  if (begins == Begins::in_sync) REQUIRE(ring.logs(3, "Members joined: 1 2"));
  if (!three) three.emplace(ring, 3);

  const auto aborted = [&] {
    return (ring.log(1) + ring.log(2) + ring.log(3)).find("Assertion") != std::string::npos;
  };
  // The vote follows whatever the registration has sent.
  const auto joined = [&] {
    return three->in_ring(ids({1, 2, 3}), 200ms) && three->votes(true).taken &&
           sees_vote(ring, 1, 3) && sees_vote(ring, 2, 3);
  };
  const bool ended = eventually([&] { return aborted() || joined(); }, 60s);
  INFO(ring.log(1) << ring.log(3));
  CHECK_FALSE(aborted());
  CHECK(ended);
}

}  // namespace

TEST_CASE("the device is there as long as corosync.conf names it", "[votequorum]") {
  if (!possible()) return;
  Ring ring(1, kProvider);
  if (!possible(&ring)) return;
  Device one(ring, 1);
  REQUIRE(one.lost_with("cannot be reached"));
  CHECK_FALSE(one.votes(true, {1, 4}).taken);
  ring.start(1);
  REQUIRE(one.lost_with("names no quorum device"));
  ring.configure(device("wardom"));
  REQUIRE(ring.reload(1));
  REQUIRE(one.is_set(2000ms));
  one.look([&] {
    CHECK(one.set.back().sync_timeout == 4000ms);
    CHECK(one.set.back().nodes == ids({1}));
    return 0;
  });
  REQUIRE(one.in_ring(ids({1})));
  CHECK_FALSE(one.ring().syncing);
  CHECK(one.votes(true).taken);
  ring.configure(device("wardom", 3000));
  REQUIRE(ring.reload(1));
  REQUIRE(one.is_set(3000ms));
  CHECK(one.votes(true).taken);
  one.look([&] {
    CHECK_FALSE(one.set.back().votes.has_value());
    return 0;
  });
  ring.configure("  wait_for_all: 1\n" + device("wardom", 3500, "    votes: 1\n"));
  REQUIRE(ring.reload(1));
  REQUIRE(one.is_set(3500ms));
  one.look([&] {
    CHECK(one.set.back().votes == 1);
    CHECK(one.set.back().wait_for_all);
    CHECK_FALSE(one.set.front().wait_for_all);
    return 0;
  });
  CHECK_FALSE(one.forgotten_since(0, 0ms));
  ring.configure(device("net"));
  REQUIRE(ring.reload(1));
  REQUIRE(one.lost_with("another quorum device, \"net\""));
  CHECK_FALSE(one.votes(true).taken);
  CHECK(one.forgotten_since(0));  // it was unregistered
}

TEST_CASE("the ring that casts is quorate, and no other", "[votequorum]") {
  if (!possible()) return;
  Ring ring(3, device("wardom"));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Device one(ring, 1), two(ring, 2), three(ring, 3);
  Client quorum(ring, 1), other(ring, 2);
  for (Device* each : {&one, &two, &three}) {
    REQUIRE(each->is_set(2000ms, 30s));
    REQUIRE(each->in_ring(ids({1, 2, 3}), 30s));
    CHECK(each->votes(false).taken);
  }
  REQUIRE(quorum.quorate(true));  // all nodes are there: three votes of five
  const auto before = one.ring().ring;

  ring.kill(3);
  for (Device* each : {&one, &two}) {
    REQUIRE(each->in_ring(ids({1, 2})));
    CHECK(each->ring().syncing);
  }
  CHECK_FALSE(one.votes(true, before).taken);  // that ring is past
  CHECK(one.votes(true).taken);
  CHECK(two.votes(false).taken);
  CHECK(other.quorate(false));  // two nodes of three, without the device
  CHECK(quorum.quorate(true));
  const auto late = one.votes(true, one.ring().ring, raw_now() - 1ms);
  CHECK_FALSE(late.taken);
  CHECK(late.error == "it came too late");
  CHECK(two.votes(true, two.ring().ring, raw_now() + 5s).taken);
  CHECK(other.quorate(true));

  ring.kill(2);
  REQUIRE(one.in_ring(ids({1})));
  CHECK(one.votes(true).taken);
  CHECK(quorum.quorate(true));  // down to a single host
  CHECK(one.votes(false).taken);
  CHECK(quorum.quorate(false));
}

TEST_CASE("a vote outlives the adapter, for as long as the timeout", "[votequorum]") {
  if (!possible()) return;
  Ring ring(2, device("wardom"));
  if (!possible(&ring)) return;
  ring.start(1);
  Client quorum(ring, 1);
  {
    Device one(ring, 1);
    REQUIRE(one.in_ring(ids({1}), 30s));
    CHECK(quorum.quorate(false));
    CHECK(one.votes(true).taken);
    REQUIRE(quorum.quorate(true));
  }
  {
    Device one(ring, 1);  // takes the registration over, with the vote
    REQUIRE(one.in_ring(ids({1})));
    CHECK_FALSE(one.ring().syncing);
    CHECK(quorum.look([](Client& c) { return c.quorum.back().quorate; }));
    CHECK(one.votes(true).taken);
  }
  CHECK(quorum.quorate(false, 4s));
  Device one(ring, 1);
  REQUIRE(one.in_ring(ids({1})));
  CHECK(one.votes(true).taken);
  CHECK(quorum.quorate(true));

  const auto words = one.losses();
  ring.kill(1);
  CHECK(one.lost_with("corosync", 2s));
  CHECK(one.forgotten_since(words));
  one.look([&] {
    one.rings.clear();
    return 0;
  });
  ring.start(1);
  REQUIRE(one.in_ring(ids({1})));
  CHECK(one.votes(true).taken);
}

// However long it is kept for rings that follow one another (decision 0011).
TEST_CASE("a vote that nobody polls counts in no later ring", "[votequorum]") {
  if (!possible()) return;
  Ring ring(3, device("wardom", 5000));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Client quorum(ring, 1);
  {
    Device one(ring, 1);
    REQUIRE(one.in_ring(ids({1, 2, 3}), 30s));
    CHECK(one.votes(true).taken);
    REQUIRE(eventually([&] { return sees_vote(ring, 2, 1); }, 5s));
    ring.kill(3);
    REQUIRE(one.in_ring(ids({1, 2})));
  }
  ring.kill(2);
  REQUIRE(quorum.in_ring(ids({1}), 20s));
  const auto by_vote = [](const auto& one) { return one.quorate && one.nodes.size() < 3; };
  const auto counted = [&](Client& c) { return std::ranges::any_of(c.quorum, by_vote); };
  CHECK_FALSE(eventually([&] { return quorum.look(counted); }, 1s));
}

// The message that announces the vote waits for a token until the next sync has ended, and then
// overwrites its sender's own flags. No timer is left to clear them (decision 0011).
TEST_CASE("a vote first cast in a broken ring comes back until the next poll", "[votequorum]") {
  if (!possible()) return;
  Ring ring(3, device("wardom"));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Client quorum(ring, 1);
  {
    Device one(ring, 1);
    REQUIRE(one.in_ring(ids({1, 2, 3}), 30s));
    CHECK(one.votes(false).taken);
    // The device hears of a ring when its sync begins, a client when that has ended.
    REQUIRE(quorum.in_ring(ids({1, 2, 3}), 30s));
    const auto whole = one.ring().ring;
    ring.kill(2);
    ring.kill(3);
    std::this_thread::sleep_for(300ms);  // for a token that this host may still hold
    REQUIRE(one.votes(true, whole).taken);
  }
  REQUIRE(quorum.in_ring(ids({1}), 20s));
  CHECK(quorum.quorate(true));
  // Longer than timeout and sync_timeout.
  const auto lost = [](Client& c) { return !c.quorum.back().quorate; };
  CHECK_FALSE(eventually([&] { return quorum.look(lost); }, 5s));
  Device again(ring, 1);
  REQUIRE(again.in_ring(ids({1})));
  CHECK(again.votes(false).taken);
  CHECK(quorum.quorate(false));
}

// Nobody votes on host 2 when the ring forms anew: corosync holds the sync there, for sync_timeout
// at most. The one that begins then is let in, and ends it.
TEST_CASE("an adapter that begins while a sync is held", "[votequorum]") {
  if (!possible()) return;
  Ring ring(3, device("wardom", 8000));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Device one(ring, 1);
  Client other(ring, 2);
  {
    Device two(ring, 2);
    for (Device* each : {&one, &two}) {
      REQUIRE(each->in_ring(ids({1, 2, 3}), 30s));
      CHECK(each->votes(true).taken);
    }
  }
  REQUIRE(other.quorate(true));
  ring.kill(3);
  REQUIRE(one.in_ring(ids({1, 2})));
  const auto formed = Clock::now();
  CHECK(one.votes(true).taken);
  Device late(ring, 2);
  REQUIRE(late.in_ring(ids({1, 2}), 6s));
  CHECK(late.votes(true).taken);
  const auto held = Clock::now() - formed;
  INFO("held for " << std::chrono::duration_cast<std::chrono::milliseconds>(held).count() << " ms");
  CHECK(held < 3s);
  CHECK(eventually(
      [&] {
        return other.look([](Client& c) {
          return c.quorum.back().quorate && c.quorum.back().nodes == ids({1, 2});
        });
      },
      2s));
}

// A ring in which nobody says anything holds the token back, here for five seconds, and corosync
// looks for the vote when the token comes by.
TEST_CASE("a ring goes on as soon as the vote is given", "[votequorum]") {
  if (!possible()) return;
  Ring ring(3, device("wardom"));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Device one(ring, 1), two(ring, 2);
  Client quorum(ring, 1);
  for (Device* each : {&one, &two}) {
    REQUIRE(each->in_ring(ids({1, 2, 3}), 30s));
    CHECK(each->votes(true).taken);
  }
  REQUIRE(quorum.quorate(true));
  for (int id : {1, 2}) {
    REQUIRE(set(ring, id, "totem.token", 20000));
    REQUIRE(set(ring, id, "totem.hold", 5000));
  }
  ring.stop(3);
  for (Device* each : {&one, &two}) REQUIRE(each->in_ring(ids({1, 2})));
  const auto formed = Clock::now();
  eventually([&] { return Clock::now() - formed > 300ms; }, 5s);  // nothing is said meanwhile
  for (Device* each : {&one, &two}) CHECK(each->votes(true).taken);
  CHECK(eventually(
      [&] {
        return quorum.look([](Client& c) { return c.quorum.back().nodes == ids({1, 2}); });
      },
      1500ms));
}

// Without corosync, each attempt creates a handle and frees it again.
TEST_CASE("threads that connect to cmap at once never share a handle", "[votequorum]") {
  if (!possible()) return;
  Ring ring(1, kProvider);
  if (!possible(&ring)) return;
  std::atomic<int> other_errors{0};
  ring.hosts.host(1).inside([&] {
    std::vector<std::jthread> threads(4);
    for (auto& thread : threads)
      thread = std::jthread([&] {
        for (int attempt = 0; attempt < 20'000; ++attempt)
          if (cmap_handle_t cmap = 0; open_cmap(&cmap) != CS_ERR_LIBRARY) ++other_errors;
      });
  });
  CHECK(other_errors == 0);
}

TEST_CASE("a frozen corosync blocks neither vote nor the end", "[votequorum]") {
  if (!possible()) return;
  Ring ring(1, device("wardom"));
  if (!possible(&ring)) return;
  ring.start(1);
  Device one(ring, 1);
  REQUIRE(one.in_ring(ids({1}), 30s));
  ring.freeze(1);
  const auto start = Clock::now();
  for (std::uint64_t i = 0; i < 1000; ++i)
    one.adapter->vote({Ticket{100 + i}, one.ring().ring, true, Instant::never()});
  CHECK(Clock::now() - start < 1s);
  const auto stop = Clock::now();
  one.adapter.reset();
  CHECK(Clock::now() - stop < kDeviceStopLimit + 500ms);
  ring.thaw(1);
}

TEST_CASE("a host that joins aborts no corosync", "[joins]") {
  if (!possible()) return;
  join_over_slow_link(GENERATE(Begins::in_sync, Begins::at_link_up, Begins::before_corosync));
}

// Run by test/lab/slow_joins.py.
TEST_CASE("fifty joins abort no corosync", "[.fifty-joins]") {
  if (!possible()) return;
  constexpr Begins kTurns[] = {Begins::in_sync, Begins::at_link_up, Begins::in_sync,
                               Begins::before_corosync, Begins::in_sync};
  const auto join = GENERATE(range(0, 50));
  CAPTURE(join);
  join_over_slow_link(kTurns[join % 5]);
}

// Both hosts drop knet's data packets, whose second byte is 0, and answer its pings.
TEST_CASE("a peer that is linked and never joins only delays the registration", "[joins]") {
  if (!possible()) return;
  Ring ring(2, device("wardom"));
  if (!possible(&ring)) return;
  for (int id : {1, 2}) {
    REQUIRE(ring.hosts.host(id).run(
        {sandbox::find_program("nft"),
         "add table ip t; add chain ip t in { type filter hook input priority 0; };"
         "add rule ip t in iifname eth0 udp dport 5405 @th,72,8 0 drop"}));
    ring.start(id);
  }
  REQUIRE(ring.logs(1, "link: 0 is up"));
  Client quorum(ring, 1);
  Device one(ring, 1);
  CHECK(one.lost_with("ring is forming"));
  REQUIRE(one.in_ring(ids({1}), 6s));
  CHECK(one.votes(true).taken);
  CHECK(quorum.quorate(true));
}

// Host 1 holds the sync by not voting. Host 2 knows every member, and is linked to nobody else.
TEST_CASE("a new registration waits for the end of a sync", "[joins]") {
  if (!possible()) return;
  Ring ring(3, device("wardom", 8000));
  if (!possible(&ring)) return;
  for (int id : {1, 2, 3}) ring.start(id);
  Device one(ring, 1);
  REQUIRE(one.in_ring(ids({1, 2, 3}), 30s));
  REQUIRE(one.votes(true).taken);
  ring.kill(3);
  REQUIRE(one.in_ring(ids({1, 2})));
  Device two(ring, 2);
  CHECK(two.lost_with("ring is forming", 3s));
  CHECK_FALSE(two.votes(true, one.ring().ring).taken);  // and it is answered meanwhile
  CHECK(one.votes(true).taken);
  REQUIRE(two.in_ring(ids({1, 2})));
  CHECK(two.votes(true).taken);
}
