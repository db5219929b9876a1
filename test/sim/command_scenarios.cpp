// An operator starts, stops and retries a guest while hosts die, reboot and restart their daemons.
#include <array>

#include "test/sim/site.hpp"

namespace wardom::sim::commands_cases {
namespace {

using core::GuestVerb;

constexpr std::uint64_t kCommandSeeds = 4;

// Host 1 runs the only guest.
struct Operated : Site {
  explicit Operated(std::uint64_t seed) : Site(options(seed)) { bring_up_guests(1, ms(15000)); }
  static Options options(std::uint64_t seed) {
    auto options = fast_options(seed, 3, 1);
    options.lease = seed % 2 == 0;
    return options;
  }
  GuestTruth& guest() { return d.guests[0]; }
  Host& host(std::size_t index) { return *d.hosts[index]; }
  Host* runner() { return d.runner(guest().id); }
  bool ready(std::size_t index) { return host(index).loop && host(index).loop->member().ready(); }

  void command(std::size_t index, GuestVerb verb) {
    if (!ready(index)) return;
    const Ticket request{d.ids.next() | (1ULL << 63U)};
    host(index).replies[request.value] = {guest().id, true};
    d.to_daemon(host(index), us(10),
                core::Input{core::GuestCommand{request, guest().id, verb, ms(40000), {}, "root"}});
  }
  void await_reply(std::size_t index, GuestVerb verb) {
    command(index, verb);
    REQUIRE(within(ms(45000), [&] { return host(index).replies.empty(); }));
  }
  // As wardomctl does, it asks again while the guest is another host's.
  bool starts_on(std::size_t index) {
    for (int attempt = 0; attempt < 60 && runner() == nullptr; ++attempt) {
      await_reply(index, GuestVerb::start);
      run_for(ms(1000));
    }
    return runner() == &host(index);
  }
  void crash_and_leave() {
    core::Protect protect{Ticket{1ULL << 63U}, host(0).loop->member().own_table().guests.at(0)};
    protect.entry.on_failure.at(static_cast<std::size_t>(Failure::crash)) = FailureResponse::leave;
    host(0).replies[protect.request.value] = {guest().id, true};
    d.to_daemon(host(0), us(10), core::Input{protect});
    run_for(ms(2000));
    d.stop_qemu(host(0), guest().id, port::StopCause::crashed);
    run_for(ms(15000));
    REQUIRE(runner() == nullptr);
  }
  // Until somebody powers it on.
  void cut(std::size_t index) { d.power_off(host(index), false, kLateAfterOff); }
};

}  // namespace

TEST_CASE("a_guest_that_was_off_starts_elsewhere_whatever_became_of_its_host") {
  enum class End : std::uint8_t { dies, shuts_down, leaves_with_it };
  const auto end = GENERATE(End::dies, End::shuts_down, End::leaves_with_it);
  for_seeds(kCommandSeeds, [&](std::uint64_t seed) {
    Operated site(seed);
    site.await_reply(0, GuestVerb::stop);
    REQUIRE(site.runner() == nullptr);
    if (end == End::leaves_with_it) {
      site.d.kill_daemon(site.host(0));
      site.d.leave(site.host(0));
      site.run_for(ms(1500));
    }
    if (end == End::shuts_down)
      site.d.shut_down(site.host(0), ms(600000));
    else
      site.cut(0);
    CHECK(site.starts_on(1));
    CHECK(site.d.marks["power-off ordered"] == 0);
    if (end == End::shuts_down) CHECK(site.d.verdicts.empty());
  });
}

TEST_CASE("a_host_that_has_left_can_be_confirmed_dead") {
  for_seeds(kCommandSeeds, [&](std::uint64_t seed) {
    Operated site(seed);
    site.await_reply(0, GuestVerb::stop);
    core::OperatorAsk ask;
    ask.from = site.host(1).id;
    ask.request = Ticket{1ULL << 63U};
    ask.host = site.host(0).id;
    ask.incarnation = site.host(0).incarnation;
    site.d.kill_daemon(site.host(0));
    site.d.leave(site.host(0));
    site.run_for(ms(1500));
    site.d.power_off(site.host(0), true, kLateAfterOff);
    site.run_for(ms(30000));
    site.host(1).replies[ask.request.value] = {site.guest().id, true};
    site.d.to_daemon(site.host(1), us(10), core::Input{ask});
    CHECK(site.starts_on(1));
  });
}

TEST_CASE("a_stop_on_a_host_with_a_stale_definition_keeps_the_newer_one") {
  for_seeds(kCommandSeeds, [&](std::uint64_t seed) {
    Operated site(seed);
    site.cut(0);
    REQUIRE(site.within(ms(40000), [&] { return site.runner() != nullptr; }));
    const auto second = site.runner()->index;
    site.run_for(ms(2000));
    site.d.redefine(site.guest());
    site.run_for(ms(2000));
    site.await_reply(second, GuestVerb::stop);
    site.cut(second);
    site.run_for(ms(30000));
    site.d.power_on(site.host(0), ms(100));
    REQUIRE(site.within(ms(60000), [&] { return site.ready(0); }));
    site.run_for(ms(15000));
    REQUIRE(site.host(0).definitions.at(site.guest().id) < site.guest().version);
    site.await_reply(0, GuestVerb::adopt);
    CHECK(site.d.admin_start(site.host(0), site.guest()));
    site.run_for(ms(1000));
  });
}

// The command's second half may never come, and the first host's daemon may die in the first.
TEST_CASE("a_failed_guest_that_is_released_runs_again") {
  const bool completed = GENERATE(true, false);
  for_seeds(kCommandSeeds, [&](std::uint64_t seed) {
    Operated site(seed);
    site.crash_and_leave();
    site.command(0, GuestVerb::release);
    if (completed) {
      REQUIRE(site.within(ms(30000), [&] { return site.host(0).replies.empty(); }));
      site.run_for(ms(2000));
      CHECK(site.starts_on(1 + seed % 2));
      return;
    }
    site.run_for(ms(60 * static_cast<int>(seed * seed)));
    site.strike_now(FaultKind::daemon_kill, 0, ms(500));
    CHECK(site.within(ms(60000), [&] { return site.runner() != nullptr; }));
  });
}

// The simulator checks at each start that there is one runner, and that its definition is current.
TEST_CASE("commands_to_any_host_beside_faults_never_run_a_guest_twice") {
  constexpr std::array kVerbs{GuestVerb::start, GuestVerb::retry, GuestVerb::stop,
                              GuestVerb::release, GuestVerb::adopt};
  constexpr std::array kFaults{FaultKind::power_cut, FaultKind::reset, FaultKind::shutdown,
                               FaultKind::daemon_kill, FaultKind::redefine};
  for_seeds(2 * kCommandSeeds, [&](std::uint64_t seed) {
    Operated site(2 * seed);  // with leases: nothing else proves an outage of all hosts
    Stream draw(seed, 1);
    for (int step = 0; step < 60; ++step) {
      site.command(draw.below(3), kVerbs.at(draw.below(kVerbs.size())));
      site.run_for(draw.between(ms(0), ms(1500)));
      if (draw.chance(150))
        site.strike_now(kFaults.at(draw.below(kFaults.size())), draw.below(3), ms(2000));
      site.run_for(draw.between(ms(0), ms(1500)));
    }
    site.d.heal();
    site.run_for(ms(60000));
    for (std::size_t host = 0; host < 3; ++host) site.await_reply(host, GuestVerb::start);
    CHECK(site.runner() != nullptr);
  });
}

}  // namespace wardom::sim::commands_cases
