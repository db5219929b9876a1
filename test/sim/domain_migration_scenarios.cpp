// Live migration between domains: every fault at every step, and the way home after a takeover.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/wire/decision.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::domain_migration_cases {
namespace {

constexpr std::size_t kEach = 3;  // hosts in each domain
constexpr Duration kForGood = ms(3600000);

Options two_domains(std::uint64_t seed, std::size_t guests) {
  auto options = fast_options(seed, 2 * kEach, guests);
  options.domains = 2;
  options.lease = options.ride_out = true;
  options.majority = ms(20000);
  options.isolation = IsolationResponse::leave;
  options.answers_lost = false;
  return options;
}

enum class Role : std::uint8_t { source, target, source_decider, target_decider };

struct Elected : Site {
  explicit Elected(const Options& options) : Site(options) { run_for(ms(6000)); }
  // Of the domain whose hosts begin there: its decider, or the host so many after that.
  Host& after_decider(std::size_t first, std::size_t places) {
    std::size_t at = 0;
    while (at + 1 < kEach && !owns_lock(first + at)) ++at;
    REQUIRE(owns_lock(first + at));
    return *d.hosts[first + (at + places) % kEach];
  }
};

// All guests run on the source.
struct Domains : Elected {
  Host& source = after_decider(0, 1);
  Host& target = after_decider(kEach, 1);
  const std::array<Host*, 4> by_role{&source, &target, &after_decider(0, 0),
                                     &after_decider(kEach, 0)};
  GuestId guest = d.guests[0].id;
  std::uint64_t tickets = 1ULL << 63;

  Host& host_as(Role role) { return *by_role.at(static_cast<std::size_t>(role)); }

  explicit Domains(const Options& options) : Elected(options) {
    for (auto& one : d.guests) d.begin(source, one);
    run_for(ms(1500));
    for (auto& one : d.guests) d.protect(source, one);
    run_for(ms(8000));
    REQUIRE(target.loop->member().level() >= kFourthLevel);
  }

  void migrate(GuestId one, const Host& to) {
    d.order_move(*d.runner(one), {Ticket{++tickets}, one, to.id, ms(120000)});
  }
  void switch_domain(std::size_t first, bool on, Duration lasts = ms(40000)) {
    for (std::size_t at = first; at < first + kEach; ++at)
      on ? d.power_on(*d.hosts[at], ms(100)) : strike_now(FaultKind::power_cut, at, ms(1000));
    run_for(lasts);
  }
  ArrivalReply ask(const Host& to, ArrivalRequest::Kind kind) {
    d.to_daemon(source, us(10), core::Input{core::AskForArrival{guest, to.id, kind}});
    run_for(ms(1000));
    const auto* reply = source.loop->member().arrival_reply(guest);
    REQUIRE(reply != nullptr);
    return *reply;
  }
  std::uint64_t cold_starts() {
    return d.qemus_started - d.guests.size() - d.marks["guest went on with its memory"];
  }
  const GuestEntry* stored(const Host& host) {
    const auto* table = d.table_of(host);
    return table == nullptr || table->guests.empty() ? nullptr : table->guests.data();
  }
  // It runs on a host that holds it, and no other host has anything of it.
  bool settled() {
    const Host* runner = d.runner(guest);
    const auto* entry = runner == nullptr || runner->frozen ? nullptr : stored(*runner);
    return entry != nullptr && entry->phase == GuestPhase::holding && !entry->hand_over &&
           entry->holder == runner->incarnation && std::ranges::all_of(d.hosts, [&](auto& host) {
             return host.get() == runner || !host->has_qemu(guest);
           });
  }

  // A step is any change in what the two hosts and their deciders have stored, or in libvirt.
  std::string step() {
    std::string text;
    for (const Host* host : {&source, &target}) {
      const auto* entry = stored(*host);
      text += entry == nullptr ? "nothing" : core::to_text(entry->phase);
      text += entry != nullptr && entry->hand_over ? " handed" : "";
      if (const auto* table = d.table_of(*host))
        for (const auto& copy : table->incoming)
          text += " copy " + std::to_string(static_cast<int>(copy.state));
      text += " state " + std::to_string(static_cast<int>(d.state_of(*host, guest).state));
      text += host->sending.contains(guest) ? " sending" : "";
      const auto& decider = host_as(host == &source ? Role::source_decider : Role::target_decider);
      const auto* cell = d.store.cell({Region::decision, decider.id.value}).newest();
      const auto said = wire::decode_decision(cell->payload, cell->level).value();
      text += std::string(said.assignments.empty() ? "" : " assigned") +
              (said.bids.empty() ? "" : " bid") + (said.ceded.empty() ? "" : " ceded") +
              (said.takeovers.empty() ? "; " : " taken; ");
    }
    return text;
  }
  // false: the migration has no more steps.
  bool next_step() {
    const auto before = step();
    return !source.moves.empty() && within(ms(30000), [&] { return step() != before; });
  }
};

enum class Struck : std::uint8_t { host, domain };

// When a fault may cost the guest its memory.
enum class Cost : std::uint8_t { never, in_the_switch, once_it_has_left, until_yielded, always };

struct Trial {
  const char* name;
  FaultKind kind;
  Role role;
  Struck struck;
  Duration lasts;
  Cost cost;
  bool with_outage{false};
};

using enum FaultKind;
// A host that loses its power for so short a fault stays off.
constexpr std::array<Trial, 18> kTrials{{
    {"source loses power", power_cut, Role::source, Struck::host, ms(1000), Cost::until_yielded},
    {"target loses power", power_cut, Role::target, Struck::host, ms(1000), Cost::once_it_has_left},
    {"source's domain dies", power_cut, Role::source, Struck::domain, ms(1000), Cost::always},
    {"target's domain dies", power_cut, Role::target, Struck::domain, ms(1000),
     Cost::once_it_has_left},
    {"source's decider dies", power_cut, Role::source_decider, Struck::host, ms(1000), Cost::never},
    {"target's decider dies", power_cut, Role::target_decider, Struck::host, ms(1000), Cost::never},
    {"source's decider restarts", daemon_restart, Role::source_decider, Struck::host, ms(200),
     Cost::never},
    {"target's decider restarts", daemon_restart, Role::target_decider, Struck::host, ms(200),
     Cost::never},
    {"source's wardomd", daemon_kill, Role::source, Struck::host, ms(3000), Cost::in_the_switch},
    {"target's wardomd", daemon_kill, Role::target, Struck::host, ms(3000), Cost::in_the_switch},
    {"target's wardomd restarts", daemon_restart, Role::target, Struck::host, ms(200),
     Cost::in_the_switch},
    {"source's libvirtd", libvirt_away, Role::source, Struck::host, ms(3000), Cost::in_the_switch},
    {"target's libvirtd", libvirt_away, Role::target, Struck::host, ms(3000), Cost::in_the_switch},
    {"domains cut", cut_domain, Role::source_decider, Struck::host, kForGood, Cost::never},
    {"outage", volume_outage, Role::source_decider, Struck::host, ms(12000), Cost::never},
    {"domains cut in an outage", cut_domain, Role::source_decider, Struck::host, kForGood,
     Cost::never, true},
    {"long outage", volume_outage, Role::source_decider, Struck::host, ms(45000), Cost::never},
    {"target's domain loses the volume", volume_cut, Role::target, Struck::domain, ms(12000),
     Cost::in_the_switch},
}};

bool may_lose_memory(Domains& site, Cost cost) {
  const bool at_source = site.source.qemus.contains(site.guest);
  const bool at_target = site.target.qemus.contains(site.guest);
  const auto* entry = site.stored(site.source);
  return cost == Cost::always || (cost == Cost::once_it_has_left && !at_source) ||
         (cost == Cost::in_the_switch && !at_source && !at_target) ||
         (cost == Cost::until_yielded && entry != nullptr && entry->phase == GuestPhase::holding);
}

void strike_trial(Domains& site, const Trial& trial) {
  const Host& struck = site.host_as(trial.role);
  for (const auto& host : site.d.mates(struck))
    if (trial.struck == Struck::domain || host.get() == &struck)
      site.strike_now(trial.kind, host->index, trial.lasts);
  if (trial.with_outage) site.strike_now(volume_outage, 0, ms(12000));
}

}  // namespace

TEST_CASE("a_migration_between_domains_survives_every_fault_at_every_step") {
  const auto options = two_domains(1, 1);
  std::vector<std::string> steps;
  Domains sound(options);
  sound.migrate(sound.guest, sound.target);
  for (steps.push_back(sound.step()); sound.next_step();) steps.push_back(sound.step());
  REQUIRE(sound.d.runner(sound.guest) == &sound.target);
  REQUIRE(sound.cold_starts() == 0);
  REQUIRE(steps.size() >= 12);
  for (std::size_t step = 0; step < steps.size(); ++step)
    for (const auto& trial : kTrials) {
      INFO(trial.name << " at step " << step << ", " << steps[step]);
      Domains site(options);
      site.migrate(site.guest, site.target);
      for (std::size_t done = 0; done < step; ++done) site.next_step();
      const bool may_lose = may_lose_memory(site, trial.cost);
      strike_trial(site, trial);
      site.run_for(ms(15000) + (trial.kind == volume_outage ? trial.lasts : ms(0)));
      CHECK(site.within(ms(120000), [&] { return site.settled(); }));
      CHECK(site.cold_starts() <= (may_lose ? 1U : 0U));
    }
}

TEST_CASE("guests_go_home_live_after_a_takeover_within_the_budgets") {
  for_seeds(3, [](std::uint64_t seed) {
    Domains site(two_domains(seed, 6));
    auto& d = site.d;
    const auto all_run_in = [&](DomainId domain) {
      return std::ranges::all_of(d.guests, [&](const GuestTruth& one) {
        return d.runner(one.id) != nullptr && d.runner(one.id)->domain == domain;
      });
    };
    const auto away_from = [&](const GuestTruth& one) {
      return d.runner(one.id)->loop->member().guest_called(one.name)->entry.away.from;
    };
    for (std::size_t at = 0; at < kEach; ++at) site.strike_now(power_cut, at, ms(1000));
    REQUIRE(site.within(ms(60000), [&] { return all_run_in(site.target.domain); }));
    for (std::size_t at = 0; at < kEach; ++at) d.power_on(*d.hosts[at], ms(100));
    site.run_for(ms(30000));
    for (const auto& one : d.guests) {
      CHECK(away_from(one) == site.source.id);
      site.migrate(one.id, site.source);
    }
    std::size_t most = 0;
    CHECK(site.within(ms(60000), [&] {
      most = std::max(most, site.source.arrivals.size());
      return all_run_in(site.source.domain);
    }));
    site.run_for(ms(10000));
    CHECK(most <= d.options.migration.max_incoming);
    CHECK(site.cold_starts() == d.guests.size());
    CHECK(d.marks["guest migrated to another domain"] == d.guests.size());
    for (const auto& one : d.guests) CHECK(away_from(one) == kNoHost);
    site.strike_now(power_cut, site.source.index, ms(1000));
    site.run_for(ms(1000));
    CHECK(site.within(ms(30000), [&] { return all_run_in(site.source.domain); }));
  });
}

TEST_CASE("a_guest_migrates_there_and_back_at_once_and_has_no_other_home_for_it") {
  Domains site(two_domains(2, 1));
  for (int round = 0; round < 20; ++round) {
    Host& to = round % 2 == 0 ? site.target : site.source;
    Host& from = *site.d.runner(site.guest);
    site.migrate(site.guest, to);
    REQUIRE(site.within(ms(30000), [&] { return from.moves.empty(); }));
    REQUIRE(site.d.runner(site.guest) == &to);
    CHECK(site.stored(to)->away.from == kNoHost);
  }
  CHECK(site.cold_starts() == 0);
}

TEST_CASE("the_other_decider_says_which_host_would_take_a_guest") {
  using Kind = ArrivalRequest::Kind;
  Domains site(two_domains(1, 1));
  CHECK(site.ask(site.target, Kind::named).target == site.target.id);
  site.command(site.target.index, core::Wish::maintain, site.target.id);
  const auto refusal = site.ask(site.target, Kind::named);
  CHECK(refusal.target == kNoHost);
  CHECK(refusal.text == core::host_text(site.target.id) + " is in maintenance");
  const auto any = site.ask(site.target, Kind::preferred);
  CHECK((any.target.value > kEach && any.target != site.target.id));
  CHECK(any.other_targets.size() == 1);
  site.migrate(site.guest, site.target);
  CHECK(site.within(ms(2000), [&] { return site.source.moves.empty(); }));
  CHECK(site.d.migrations == 0);
  site.command(site.target.index, core::Wish::disarm);
  CHECK(site.ask(site.target, Kind::preferred).target == kNoHost);
}

TEST_CASE("a_guardians_old_list_does_not_free_a_guest_that_went_round_and_left_again") {
  auto options = two_domains(1, 1);
  options.hosts = 3 * kEach;
  options.domains = 3;
  Domains site(options);
  auto& d = site.d;
  const auto arrives = [&](const Host& to) {
    site.migrate(site.guest, to);
    return site.within(ms(30000), [&] { return d.runner(site.guest) == &to; });
  };
  const std::size_t guardian = 2 * kEach;
  site.switch_domain(0, false);
  REQUIRE(d.runner(site.guest)->index >= guardian);
  REQUIRE(arrives(site.target));
  site.run_for(ms(10000));
  site.switch_domain(guardian, false);
  site.switch_domain(0, true);
  REQUIRE(arrives(site.source));
  site.switch_domain(guardian, true);
  REQUIRE(arrives(site.target));
  const auto started = d.qemus_started;
  site.switch_domain(0, false);
  site.switch_domain(0, true);
  CHECK(d.qemus_started == started);
  REQUIRE(arrives(*d.hosts[guardian]));
  site.run_for(ms(10000));
  CHECK(arrives(site.source));
}

TEST_CASE("a_guest_that_was_taken_back_from_a_dead_guardian_is_not_freed_by_its_old_list") {
  Domains site(two_domains(1, 1));
  if (GENERATE(false, true)) {
    site.migrate(site.guest, site.target);
    REQUIRE(site.within(ms(30000), [&] { return site.d.runner(site.guest) == &site.target; }));
    site.switch_domain(kEach, false);
  } else {
    site.switch_domain(0, false);
    site.switch_domain(kEach, false);
    site.switch_domain(0, true);
  }
  REQUIRE(site.within(ms(60000), [&] { return site.settled(); }));
  site.switch_domain(0, false);
  const bool together = GENERATE(false, true);
  site.switch_domain(0, true, together ? ms(0) : ms(60000));
  site.switch_domain(kEach, true, ms(60000));
  REQUIRE(site.settled());
  CHECK(site.d.runner(site.guest)->domain == site.source.domain);
}

TEST_CASE("a_claim_of_a_domain_that_died_at_the_arrival_does_not_start_the_guest_again") {
  Domains site(two_domains(1, 1));
  site.migrate(site.guest, site.target);
  while (site.stored(site.target) == nullptr) REQUIRE(site.next_step());
  REQUIRE(site.stored(site.target)->phase == GuestPhase::claimed_incoming);
  site.switch_domain(kEach, false);
  REQUIRE(site.settled());
  const auto started = site.d.qemus_started;
  site.switch_domain(kEach, true, ms(60000));
  CHECK(site.d.qemus_started == started);
}

TEST_CASE("a_guest_that_was_taken_back_before_its_guardian_had_started_it_runs_once") {
  auto options = two_domains(1, 1);
  Domains site(options);
  for (std::size_t at = kEach; at < 2 * kEach; ++at)
    site.command(at, core::Wish::maintain, site.d.hosts[at]->id);
  site.switch_domain(0, false);
  REQUIRE(site.d.runner(site.guest) == nullptr);
  site.switch_domain(kEach, false);
  site.switch_domain(0, true);
  REQUIRE(site.within(ms(60000), [&] { return site.settled(); }));
  site.switch_domain(0, false);
  site.switch_domain(0, true, GENERATE(ms(0), ms(60000)));
  site.switch_domain(kEach, true, ms(60000));
  site.command(site.target.index, core::Wish::end_maintenance, site.target.id);
  site.run_for(ms(10000));
  REQUIRE(site.settled());
  site.migrate(site.guest, site.target);
  CHECK(site.within(ms(30000), [&] { return site.d.runner(site.guest) == &site.target; }));
}

TEST_CASE("a_copy_waits_for_its_hosts_wardomd_and_keeps_its_guest_from_other_hosts") {
  Domains site(two_domains(1, 1));
  site.migrate(site.guest, site.target);
  REQUIRE(site.within(ms(30000), [&] { return site.d.runner(site.guest) == nullptr; }));
  site.d.kill_daemon(site.target);
  site.run_for(ms(40000));
  CHECK(site.d.runner(site.guest) == nullptr);
  site.d.start_daemon(site.target);
  CHECK(site.within(ms(10000), [&] { return site.d.runner(site.guest) == &site.target; }));
  CHECK(site.cold_starts() == 0);
}

TEST_CASE("a_source_that_is_left_paused_goes_on_when_the_targets_whole_domain_is_dead") {
  auto options = two_domains(1, 1);
  options.newer_libvirt = true;
  Domains site(options);
  site.migrate(site.guest, site.target);
  REQUIRE(site.within(ms(30000), [&] { return site.d.runner(site.guest) == nullptr; }));
  site.strike_now(cut_domain, 0, kForGood);
  REQUIRE(site.within(ms(1000), [&] { return site.source.left_paused.contains(site.guest); }));
  for (std::size_t at = kEach; at < 2 * kEach; ++at) site.strike_now(pull, at, kForGood);
  CHECK(site.within(ms(15000), [&] { return site.d.runner(site.guest) == &site.source; }));
  CHECK(site.cold_starts() == 0);
}

TEST_CASE("a_domain_that_cannot_read_all_its_tables_takes_no_guest") {
  Domains site(two_domains(1, 1));
  Host& damaged = site.after_decider(kEach, 2);
  site.strike_now(power_cut, damaged.index, ms(1000));
  site.run_for(ms(15000));
  site.d.store.change({Region::table, damaged.id.value}).damaged = true;
  site.d.to_daemon(site.host_as(Role::target_decider), us(10), core::Input{core::ReadRecords{}});
  site.run_for(ms(1000));
  site.migrate(site.guest, site.target);
  CHECK(site.within(ms(10000), [&] { return site.source.moves.empty(); }));
  CHECK(site.d.migrations == 0);
}

TEST_CASE("migrations_in_opposite_directions_do_not_wait_for_each_other") {
  auto options = two_domains(1, 2);
  options.migration.max_per_link = 1;
  Domains site(options);
  const GuestId other = site.d.guests[1].id;
  site.migrate(other, site.target);
  site.run_for(ms(25000));
  site.d.options.migration.max_per_link = 2;  // for WithinBudgets: one job more is let in
  site.migrate(site.guest, site.target);
  site.migrate(other, site.source);
  CHECK(site.within(ms(25000), [&] {
    return site.d.runner(site.guest) == &site.target && site.d.runner(other) == &site.source;
  }));
}

TEST_CASE("migrations_from_another_domain_do_not_share_one_guests_room") {
  auto options = two_domains(1, 2);
  options.guest_gib = 40;
  Domains site(options);
  for (const auto& one : site.d.guests) site.migrate(one.id, site.target);
  REQUIRE(site.within(ms(60000), [&] { return site.source.moves.empty(); }));
  CHECK(site.target.qemus.size() == 1);
  CHECK(site.source.qemus.size() == 1);
}

}  // namespace wardom::sim::domain_migration_cases
