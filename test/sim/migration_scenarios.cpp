// Every fault at every step of every method of live migration. A step is any change in what the two
// hosts record, in the assignment, or in what libvirt has of the guest.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/model/guest_life.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::migrations_cases {
namespace {

enum class Method : std::uint8_t { pre_copy, post_copy, hybrid };

constexpr std::size_t kSourceHost = 1;
constexpr std::size_t kTargetHost = 2;
constexpr std::size_t kDeciderHost = 0;

// What a fault may cost the guest.
enum class Cost : std::uint8_t {
  nothing,
  in_the_switch,  // its memory, between its stop at the source and its run at the target
  target,         // that, and while it runs at the target
  source,         // its memory, until its source has yielded it
  guest,          // its memory, at any step
};

struct Trial {
  const char* name;
  FaultKind kind;
  std::size_t host;
  Duration lasts;
  Cost cost;
};

// A host that loses its power for so short a fault stays off.
constexpr std::array<Trial, 19> kTrials{{
    {"source loses power", FaultKind::power_cut, kSourceHost, ms(1000), Cost::source},
    {"source hangs", FaultKind::hang, kSourceHost, ms(60000), Cost::source},
    {"target loses power", FaultKind::power_cut, kTargetHost, ms(1000), Cost::target},
    {"target hangs", FaultKind::hang, kTargetHost, ms(60000), Cost::target},
    {"migration link cut", FaultKind::cut_storage, kTargetHost, ms(8000), Cost::in_the_switch},
    {"libvirt's link cut", FaultKind::cut_mgmt, kTargetHost, ms(8000), Cost::in_the_switch},
    {"both links cut", FaultKind::cut_all, kTargetHost, ms(3000), Cost::in_the_switch},
    {"link cut for long", FaultKind::cut_storage, kTargetHost, ms(90000), Cost::target},
    {"source's libvirtd", FaultKind::libvirt_away, kSourceHost, ms(3000), Cost::in_the_switch},
    {"target's libvirtd", FaultKind::libvirt_away, kTargetHost, ms(3000), Cost::in_the_switch},
    {"source's wardomd killed", FaultKind::daemon_kill, kSourceHost, ms(8000), Cost::in_the_switch},
    {"target's wardomd killed", FaultKind::daemon_kill, kTargetHost, ms(8000), Cost::in_the_switch},
    {"source's wardomd hangs", FaultKind::daemon_hang, kSourceHost, ms(2000), Cost::nothing},
    {"target's wardomd hangs", FaultKind::daemon_hang, kTargetHost, ms(2000), Cost::nothing},
    {"decider loses power", FaultKind::power_cut, kDeciderHost, ms(1000), Cost::nothing},
    {"decider's wardomd killed", FaultKind::daemon_kill, kDeciderHost, ms(8000), Cost::nothing},
    {"volume pauses", FaultKind::volume_outage, kDeciderHost, ms(2000), Cost::nothing},
    {"source loses the volume", FaultKind::storage_stall, kSourceHost, ms(30000), Cost::source},
    {"volume lost", FaultKind::volume_outage, kDeciderHost, ms(20000), Cost::guest},
}};

Options migration_options(std::uint64_t seed, bool newer_libvirt) {
  auto options = fast_options(seed, 3, 1);
  options.newer_libvirt = newer_libvirt;
  options.lease = true;
  options.isolation = IsolationResponse::leave;
  options.answers_lost = false;
  return options;
}

struct Migrating : Site {
  Host& source = *d.hosts[kSourceHost];
  Host& target = *d.hosts[kTargetHost];
  GuestId guest = d.guests[0].id;

  Migrating(std::uint64_t seed, Method method, bool newer_libvirt = false)
      : Site(migration_options(seed, newer_libvirt)) {
    run_for(ms(1500));
    d.begin(source, d.guests[0]);
    REQUIRE(within(ms(10000), [&] { return owns_lock(kDeciderHost); }));
    run_for(ms(1500));
    d.protect(source, d.guests[0]);
    REQUIRE(within(ms(10000), [&] {
      return d.guests[0].is_protected && source.loop->member().level() > kFirstLevel;
    }));
    run_for(ms(500));
    core::MigrateGuest request{Ticket{1ULL << 63}, guest, target.id, ms(120000)};
    if (method == Method::post_copy) request.spec.method = core::MigrationMethod::post_copy;
    request.spec.allow_post_copy = method == Method::hybrid;
    d.order_move(source, request);
  }

  static const GuestEntry* entry_in(const HostTable* table) {
    return table == nullptr || table->guests.empty() ? nullptr : table->guests.data();
  }
  static std::string record_text(const HostTable* table) {
    const auto* entry = entry_in(table);
    if (entry == nullptr) return "nothing";
    std::string text = core::to_text(entry->phase);
    if (!entry->hand_over) return text;
    return text + (entry->hand_over->done ? " done " : " open ") +
           std::to_string(static_cast<int>(entry->hand_over->post_copy));
  }
  std::string host_text(Host& host) {
    const auto arrival = host.arrivals.find(guest);
    const auto state = d.state_of(host, guest);
    return record_text(&host.loop->member().own_table()) + ", stored " +
           record_text(d.table_of(host)) + ", state " +
           std::to_string(static_cast<int>(state.state)) + (state.in_post_copy ? " split" : "") +
           (host.sending.contains(guest) ? " sending" : "") +
           (arrival != host.arrivals.end() && arrival->second.whole ? " whole" : "");
  }
  std::string step() {
    return "source: " + host_text(source) + "; target: " + host_text(target) + "; job " +
           std::to_string(static_cast<int>(d.post_copies.step_of(source, guest)));
  }
  // false: the migration has no more steps.
  bool next_step() {
    const auto before = step();
    return !source.moves.empty() && within(ms(30000), [&] { return step() != before; });
  }

  bool holds(Host& host) {
    const auto* entry = entry_in(d.table_of(host));
    return entry != nullptr && entry->phase == GuestPhase::holding && !entry->hand_over &&
           !entry->parting && entry->holder == host.incarnation;
  }
  // It runs whole on a host that holds it, and no other host has anything of it.
  bool settled() {
    Host* runner = d.runner(guest);
    if (runner == nullptr || runner->frozen || !runner->loop || runner->partial.contains(guest) ||
        !holds(*runner))
      return false;
    if (source.loop && !source.loop->member().migration_queue(source.loop->now().at).empty())
      return false;
    return std::ranges::all_of(
        d.hosts, [&](const auto& host) { return host.get() == runner || !host->has_qemu(guest); });
  }
  void await_settled() {
    for (int second = 0; second < 240 && !settled(); ++second) run_for(ms(1000));
    REQUIRE(settled());
  }
  void cancel() {
    source.tended.insert(77);  // its reply is expected
    d.to_daemon(source, us(10), core::Input{core::CancelMigration{Ticket{77}, guest, "root"}});
  }
  std::uint64_t cold_starts() {
    return d.qemus_started - 1 - d.marks["guest went on with its memory"];
  }

  bool may_lose_memory(Cost cost) {
    const bool at_source = source.qemus.contains(guest);
    const bool at_target = target.qemus.contains(guest);
    switch (cost) {
      case Cost::nothing:
        return false;
      case Cost::in_the_switch:
        return !at_source && !at_target;
      case Cost::target:
        return !at_source;
      case Cost::source:
        return entry_in(d.table_of(source))->phase == GuestPhase::holding;
      case Cost::guest:
        break;
    }
    return true;
  }
};

void try_at_every_step(Method method, std::uint64_t seed) {
  std::vector<std::string> steps;
  for (Migrating sound(seed, method);;) {
    steps.push_back(sound.step());
    if (sound.next_step()) continue;
    sound.await_settled();
    CHECK(sound.d.runner(sound.guest) == &sound.target);
    CHECK(sound.cold_starts() == 0);
    CHECK(sound.d.marks["post-copy completed"] == (method == Method::pre_copy ? 0U : 1U));
    break;
  }
  REQUIRE(steps.size() >= 12);
  for (std::size_t step = 0; step < steps.size(); ++step)
    for (const auto& trial : kTrials) {
      INFO(trial.name << " at step " << step << ", " << steps[step]);
      Migrating site(seed, method);
      for (std::size_t done = 0; done < step; ++done) site.next_step();
      const bool may_lose = site.may_lose_memory(trial.cost);
      // Half of the memory is on the host that dies.
      const bool must_lose = trial.kind == FaultKind::power_cut && trial.host != kDeciderHost &&
                             site.target.partial.contains(site.guest);
      site.strike_now(trial.kind, trial.host, trial.lasts);
      site.run_for(std::min(trial.lasts, ms(20000)));
      site.await_settled();
      CHECK(site.cold_starts() <= (may_lose ? 1U : 0U));
      if (must_lose) CHECK(site.cold_starts() == 1);
    }
}

}  // namespace

TEST_CASE("pre_copy_survives_every_fault_at_every_step") { try_at_every_step(Method::pre_copy, 1); }

TEST_CASE("post_copy_survives_every_fault_at_every_step") {
  try_at_every_step(Method::post_copy, 1);
}

TEST_CASE("the_hybrid_survives_every_fault_at_every_step") { try_at_every_step(Method::hybrid, 2); }

// The claim is of the earlier daemon, and stays so on the volume until `holding` is written.
TEST_CASE("a_guest_that_a_restarted_wardomd_resumes_is_not_started_elsewhere") {
  int resumed = 0;
  for (std::size_t step = 0; step < 12; ++step) {
    Migrating site(1, Method::pre_copy);
    for (std::size_t done = 0; done < step; ++done) site.next_step();
    if (!site.target.arrivals.contains(site.guest)) continue;
    site.strike_now(FaultKind::daemon_kill, kTargetHost, ms(200));
    if (!site.within(ms(30000), [&] { return site.target.qemus.contains(site.guest); })) continue;
    ++resumed;
    site.strike_now(FaultKind::daemon_hang, kTargetHost, ms(2500));
    site.run_for(ms(5000));
    site.await_settled();
    CHECK(site.cold_starts() == 0);
  }
  CHECK(resumed > 0);
}

TEST_CASE("post_copy_that_has_switched_is_not_cancelled") {
  Migrating site(1, Method::post_copy);
  REQUIRE(site.within(ms(10000), [&] { return site.target.partial.contains(site.guest); }));
  site.strike_now(FaultKind::cut_storage, kTargetHost, ms(5000));
  site.run_for(ms(200));
  site.cancel();
  site.await_settled();
  CHECK(site.d.runner(site.guest) == &site.target);
  CHECK(site.d.marks["guest handed over live"] == 1);
  CHECK(site.cold_starts() == 0);
}

TEST_CASE("a_cancellation_at_any_step_costs_the_guest_nothing") {
  const auto method = GENERATE(Method::pre_copy, Method::post_copy);
  const bool newer_libvirt = GENERATE(false, true);
  bool more = true;
  for (std::size_t step = 0; more; ++step) {
    INFO("step " << step);
    Migrating site(1, method, newer_libvirt);
    for (std::size_t done = 0; done < step; ++done) more = site.next_step();
    site.cancel();
    site.run_for(ms(3000));
    site.await_settled();
    CHECK(site.cold_starts() == 0);
  }
}

TEST_CASE("a_source_that_runs_again_is_killed_at_once_also_without_the_volume") {
  Migrating site(1, Method::post_copy, true);
  REQUIRE(site.within(ms(10000), [&] { return site.target.partial.contains(site.guest); }));
  if (GENERATE(false, true)) site.strike_now(FaultKind::volume_outage, kDeciderHost, ms(2000));
  site.d.post_copies.fail_at_end(site.source, site.guest);
  CHECK(site.within(ms(200), [&] { return !site.source.has_qemu(site.guest); }));
  CHECK(site.within(ms(20000), [&] { return site.cold_starts() == 1; }));
  site.await_settled();
}

TEST_CASE("a_source_that_cannot_lock_its_disks_is_resumed_once_it_can") {
  Migrating site(1, Method::pre_copy, true);
  REQUIRE(site.within(ms(10000), [&] {
    return site.target.arrivals.contains(site.guest) && site.target.arrivals.at(site.guest).whole;
  }));
  site.strike_now(FaultKind::cut_mgmt, kTargetHost, ms(1000));
  site.strike_now(FaultKind::libvirt_away, kTargetHost, ms(3000));
  CHECK(site.within(ms(2000), [&] { return site.tells(kSourceHost, "is paused by"); }));
  site.await_settled();
  CHECK(site.d.marks["source resumed once its disks were free"] == 1);
  CHECK(site.cold_starts() == 0);
}

TEST_CASE("a_source_is_not_resumed_after_a_person_has_run_the_guest_at_the_target") {
  Migrating site(1, Method::pre_copy, true);
  REQUIRE(site.within(ms(10000), [&] {
    return site.target.arrivals.contains(site.guest) && site.target.arrivals.at(site.guest).whole;
  }));
  site.strike_now(FaultKind::cut_mgmt, kTargetHost, ms(1000));
  site.strike_now(FaultKind::daemon_hang, kTargetHost, ms(2000));
  if (GENERATE(false, true)) site.strike_now(FaultKind::daemon_kill, kSourceHost, ms(4000));
  REQUIRE(site.within(ms(1000), [&] { return site.source.left_paused.contains(site.guest); }));
  site.d.run_arrival(site.target, site.guest);
  site.run_for(ms(20000));
  CHECK_FALSE(site.target.has_qemu(site.guest));
  CHECK(site.source.left_paused.contains(site.guest));
  CHECK(site.tells(kSourceHost, "is paused by"));
}

TEST_CASE("post_copy_is_resumed_after_a_cut_and_ended_after_a_long_one") {
  const auto cut = GENERATE(ms(50000), ms(70000));
  Migrating site(1, Method::post_copy);
  REQUIRE(site.within(ms(10000), [&] { return site.target.partial.contains(site.guest); }));
  site.strike_now(FaultKind::cut_storage, kTargetHost, cut);
  site.await_settled();
  const bool too_long = cut > ms(60000);
  CHECK(site.d.marks["post-copy resumed"] == (too_long ? 0U : 1U));
  CHECK(site.cold_starts() == (too_long ? 1U : 0U));
}

TEST_CASE("post_copy_ends_both_halves_when_either_qemu_dies") {
  const std::size_t host = GENERATE(kSourceHost, kTargetHost);
  Migrating site(1, Method::post_copy);
  REQUIRE(site.within(ms(10000), [&] { return site.target.partial.contains(site.guest); }));
  site.run_for(ms(GENERATE(0, 50)));
  site.d.stop_qemu(*site.d.hosts[host], site.guest, port::StopCause::crashed);
  CHECK(site.within(ms(10000), [&] { return site.cold_starts() == 1; }));
  site.await_settled();
  CHECK(site.cold_starts() == 1);
}

}  // namespace wardom::sim::migrations_cases
