// What `timeline` tells of a recovery, against what really happened to the guest.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libha/features/timeline/history/incident.hpp"
#include "libha/features/timeline/history/recorder.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::down_time_cases {
namespace {

using history::Bound;
using history::IncidentCause;

constexpr std::uint64_t kSeeds = 3;
constexpr std::size_t kHosts = 3;
// The hosts' wall clocks differ by less, and a report of libvirt takes less.
constexpr std::int64_t kSkewMs = 20;
// From the last sign to the stop, and from QEMU's start to libvirt's answer.
constexpr std::int64_t kCloseMs = 1200;

Options with_lease(std::uint64_t seed) {
  auto options = fast_options(seed, kHosts, kHosts);
  options.lease = true;
  return options;
}

// Each host has one guest, a recorder, and an archive that outlives its boots.
struct Recorded : Site {
  struct Files {
    std::unique_ptr<history::Recorder> recorder;
    std::vector<wire::StepMessage> archive;
    std::optional<WallTime> alive;
    std::uint64_t life{0};
    LeaseState lease{LeaseState::none};
  };

  Recorded(const Options& options, std::size_t victim_index)
      : Site(options), victim(*d.hosts[victim_index]), guest(d.guests[victim_index].id) {
    d.hooks = {[this](Host& host) { start_recorder(host); },
               [this](Host& host, auto arrivals) { before_turn(host, arrivals); },
               [this](Host& host, core::Note& note) { files[host.index].recorder->amend(note); },
               [this](Host& host, const wire::StepMessage& step) {
                 files[host.index].archive.push_back(step);
               }};
    run_for(options.timing.feed_window / 2);
    bring_up_guests(1, ms(5000));
    d.on_runs = [this](const Host& /*host*/, GuestId id) {
      if (id == guest) restarted = d.clock.now();
    };
    worked = d.clock.now();
  }

  void start_recorder(Host& host) {
    auto& own = files[host.index];
    for (const auto& step : own.archive) host.loop->remember(step);
    const history::LastRun last{own.alive, own.life != host.life};
    own.life = host.life;
    own.recorder = std::make_unique<history::Recorder>(*host.loop, last, [this, &host](GuestId id) {
      files[host.index].recorder->on_requests(id, whole_ms(worked));
    });
  }

  // The real keeper reports each stage of the lease; the simulated one only with a heartbeat.
  void before_turn(Host& host, std::span<const runtime::Arrival> arrivals) {
    auto& own = files[host.index];
    own.alive = host.loop->now().wall;
    own.recorder->before_turn(arrivals);
    if (!host.keeper_up || !host.volume_told || !host.ladder) return;
    const auto rights = d.rights(host);
    if (std::exchange(own.lease, rights.lease) == rights.lease) return;
    const runtime::Arrival arrival = rights;
    own.recorder->before_turn({&arrival, 1});
  }

  [[nodiscard]] bool works() const {
    return victim.powered && !victim.frozen && victim.qemus.contains(guest) &&
           (victim.storage_ok || !disks_on_lost_storage);
  }
  void watch() {
    if (!restarted && works()) worked = d.clock.now();
  }
  void watch_for(Duration time) {
    within(time, [this] { return watch(), false; });
  }

  // The newest recovery that has restarted the guest, as that host tells it.
  std::optional<history::Incident> told_on(const Host& host) {
    if (!host.loop) return std::nullopt;
    std::optional<history::Incident> found;
    for (const auto* recovery : host.loop->book().grounded()) {
      auto incident = history::incident_of(host.loop->book(), *recovery);
      std::erase_if(incident.guests, [&](const auto& one) { return one.guest != guest; });
      if (!incident.guests.empty() && incident.guests.front().until) found = incident;
    }
    return found;
  }

  // Waits for the guest, then for a host that knows.
  history::Incident recovered() {
    restarted.reset();
    REQUIRE(within(ms(120000), [this] { return watch(), restarted.has_value(); }));
    const auto& runner = *d.runner(guest);
    for (int i = 0; i < 30 && (i < 7 || !told_on(runner)); ++i) run_for(ms(1000));
    const auto incident = told_on(runner);
    REQUIRE(incident.has_value());
    return *incident;
  }

  // Never too short, and too long by at most `over_ms`.
  void check(const history::Incident& incident, IncidentCause cause, Bound bound,
             std::int64_t over_ms = kCloseMs) const {
    INFO(story(incident));
    const auto& outage = incident.guests.front();
    const auto true_ms = whole_ms(*restarted - worked);
    CHECK(std::string(to_text(incident.cause)) == to_text(cause));
    CHECK(outage.since.bound == bound);
    CHECK(*outage.down_ms() >= true_ms - kSkewMs);
    CHECK(*outage.down_ms() <= true_ms + over_ms);
  }

  static std::string story(const history::Incident& incident) {
    std::string text;
    for (const auto* step : incident.steps)
      text += std::to_string(step->at.ms - incident.first_sign().ms) + " " +
              std::to_string(step->teller.value) + " " + step->step.text() + ": " + step->text +
              "\n";
    return text;
  }

  // Until every host runs and tells the same.
  void check_all_agree() {
    if (!victim.powered) d.power_on(victim, ms(1000));
    const auto agree = [this] {
      const auto first = told_on(*d.hosts.front());
      return first && std::ranges::all_of(d.hosts, [&](const auto& host) {
               const auto own = told_on(*host);
               return own && own->steps.size() == first->steps.size() &&
                      own->cause == first->cause &&
                      own->guests.front().down_ms() == first->guests.front().down_ms();
             });
    };
    for (int i = 0; i < 60 && !agree(); ++i) run_for(ms(1000));
    CHECK(agree());
  }

  // That host's events, as another one has them.
  std::string events_on(const Host& host) {
    std::string names;
    for (const auto& event : host.loop->book().events(victim.id)) names += event.step.text() + " ";
    return names;
  }
  Host& bystander() { return *d.hosts[(victim.index + 1) % kHosts]; }

  Host& victim;
  GuestId guest;
  std::map<std::size_t, Files> files;
  bool disks_on_lost_storage{true};
  Time worked{0};
  std::optional<Time> restarted;
};

}  // namespace

TEST_CASE("a_power_cut_counts_from_the_cut") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.strike_now(FaultKind::power_cut, site.victim.index, ms(15000));
    site.check(site.recovered(), IncidentCause::power_loss, Bound::exact);
    site.check_all_agree();  // the victim too, which was off
    CHECK(site.events_on(site.bystander()) == "last-alive booted ");
  });
}

TEST_CASE("a_hang_counts_from_its_beginning") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(fast_options(seed, kHosts, kHosts), seed % kHosts);
    site.strike_now(FaultKind::hang, site.victim.index, ms(100000));
    site.check(site.recovered(), IncidentCause::hang, Bound::at_most);
  });
}

TEST_CASE("a_reboot_before_any_proof_counts_from_the_reset") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.victim.bmc.reachable = false;
    site.strike_now(FaultKind::reset, site.victim.index, ms(1500));
    site.check(site.recovered(), IncidentCause::reboot, Bound::at_most);
  });
}

TEST_CASE("lost_storage_counts_from_the_loss_where_the_disks_are_on_it") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.strike_now(FaultKind::storage_stall, site.victim.index, ms(40000));
    site.check(site.recovered(), IncidentCause::storage_loss, Bound::at_most);
    site.check_all_agree();
    CHECK_THAT(site.events_on(site.bystander()),
               Catch::Contains("storage-lost kill reset last-alive booted"));
  });
}

TEST_CASE("lost_storage_counts_from_the_kill_where_the_disks_work_on") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    auto options = with_lease(seed);
    options.stays_up = seed % 2 == 0;
    Recorded site(options, seed % kHosts);
    site.disks_on_lost_storage = false;
    site.strike_now(FaultKind::storage_stall, site.victim.index, ms(40000));
    site.check(site.recovered(), IncidentCause::storage_loss, Bound::at_most, 2200 + kCloseMs);
  });
}

TEST_CASE("a_host_that_loses_every_network_tells_of_the_kill_after_its_boot") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.victim.bmc.reachable = false;
    site.strike_now(FaultKind::cut_all, site.victim.index, ms(45000));
    site.strike_now(FaultKind::storage_stall, site.victim.index, ms(45000));
    site.check(site.recovered(), IncidentCause::silence, Bound::at_most);
    site.check_all_agree();
    site.check(*site.told_on(site.bystander()), IncidentCause::storage_loss, Bound::at_most);
  });
}

TEST_CASE("an_outage_of_the_volume_that_all_hosts_survive_counts_from_the_loss") {
  for_seeds(2, [](std::uint64_t seed) {
    auto options = with_lease(seed);
    options.stays_up = true;
    Recorded site(options, seed % kHosts);
    site.strike_now(FaultKind::volume_outage, 0, ms(25000));
    site.check(site.recovered(), IncidentCause::storage_loss, Bound::at_most);
  });
}

TEST_CASE("a_dead_keeper_counts_from_the_reset") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.d.kill_keeper(site.victim);
    site.check(site.recovered(), IncidentCause::keeper_loss, Bound::at_most);
  });
}

TEST_CASE("an_isolation_counts_from_the_response") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    auto options = with_lease(seed);
    options.isolation = IsolationResponse::kill;
    Recorded site(options, seed % kHosts);
    site.strike_now(FaultKind::cut_all, site.victim.index, ms(40000));
    // Not the delay before the response, but the time that the host takes to find itself isolated.
    site.check(site.recovered(), IncidentCause::isolation, Bound::at_most, 7000);
    site.check_all_agree();
    site.check(*site.told_on(site.bystander()), IncidentCause::isolation, Bound::at_most);
  });
}

TEST_CASE("a_crash_counts_from_the_crash_and_includes_the_pause_before_a_restart") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.d.stop_qemu(site.victim, site.guest, port::StopCause::crashed);
    site.check(site.recovered(), IncidentCause::guest_crash, Bound::exact);
  });
}

TEST_CASE("a_crash_while_wardomd_stalls_counts_from_the_stall") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    site.strike_now(FaultKind::daemon_hang, site.victim.index, ms(2500));
    site.watch_for(ms(500));
    site.d.stop_qemu(site.victim, site.guest, port::StopCause::crashed);
    site.check(site.recovered(), IncidentCause::guest_crash, Bound::at_most, 500 + kCloseMs);
    CHECK(site.events_on(site.bystander()) == "daemon-stall ");
  });
}

TEST_CASE("a_power_failure_of_all_hosts_counts_from_the_failure") {
  for_seeds(kSeeds, [](std::uint64_t seed) {
    Recorded site(with_lease(seed), seed % kHosts);
    for (std::size_t host = 0; host < kHosts; ++host)
      site.strike_now(FaultKind::power_cut, host, ms(30000));
    const auto incident = site.recovered();
    site.check(incident, IncidentCause::reboot, Bound::at_most);
  });
}

TEST_CASE("a_stall_of_the_storage_is_on_record_everywhere_and_not_held_against_a_later_cut") {
  auto options = with_lease(1);
  options.timing = timing_of(Profile::normal);
  Recorded site(options, 1);
  site.disks_on_lost_storage = false;
  site.strike_now(FaultKind::storage_stall, site.victim.index, ms(3000));
  site.watch_for(ms(4500));
  CHECK(site.events_on(site.bystander()) == "storage-lost storage-back ");
  site.strike_now(FaultKind::power_cut, site.victim.index, ms(60000));
  site.check(site.recovered(), IncidentCause::power_loss, Bound::exact);
}

}  // namespace wardom::sim::down_time_cases
