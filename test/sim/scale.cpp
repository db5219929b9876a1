// The same faults in a site of 1 to 250 domains on one state volume: what grows with the site, and
// what must not. Prints one JSON value; `scripts/bench scale` makes a table and a plot of them.
#include <malloc.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>
#include <ctime>

#include "test/sim/run.hpp"

namespace {

namespace json = boost::json;
using wardom::Duration;
using wardom::GuestId;
using wardom::sim::Domain;
using wardom::sim::Host;
using wardom::sim::ms;
using wardom::sim::Time;

constexpr std::size_t kHostsEach = 8;    // in a domain
constexpr std::size_t kGuestsEach = 10;  // on a host
// So many domains lose a host in one round, if there are so many.
constexpr std::size_t kRolling = 40;
constexpr std::size_t kRack = 20;
constexpr std::size_t kSplit = 40;

struct Arguments {
  int domains{1};
  std::uint64_t seed{1};
  int rounds{1};
  std::uint64_t volume_rate{100000};
};

double seconds(Duration time) { return static_cast<double>(time.count()) / 1e9; }

json::object summary(std::vector<double> times) {
  if (times.empty()) return {{"n", 0}};
  std::sort(times.begin(), times.end());
  return {{"n", times.size()},
          {"median_s", times[times.size() / 2]},
          {"max_s", times.back()}};
}

// What lost its power, and what has come of it.
struct Loss {
  Time at{0};
  std::optional<Time> decided;
  std::set<GuestId> missing;
  Time back{0};  // its last guest so far
};

struct Losses {
  std::vector<double> decided;
  std::vector<double> back;
  std::size_t open{0};  // hosts with a guest that runs nowhere

  json::object told() const {
    return {{"decision", summary(decided)}, {"all_guests", summary(back)}, {"not_back", open}};
  }
};

class Site {
 public:
  explicit Site(const wardom::sim::Options& options) : d_(options), draw_(options.seed, 90) {
    d_.on_verdict = [this](const wardom::Verdict& verdict) {
      const auto lost = losses_.find(verdict.host.value - 1u);
      if (lost != losses_.end() && !lost->second.decided) lost->second.decided = d_.clock.now();
    };
    d_.on_runs = [this](const Host&, GuestId guest) {
      for (auto& [host, lost] : losses_)
        if (lost.missing.erase(guest) > 0) lost.back = d_.clock.now();
    };
  }

  bool wrong() const { return d_.violation.has_value(); }
  std::string what() const { return d_.violation ? d_.violation->what : ""; }
  void run_for(Duration time) {
    d_.clock.run(d_.clock.now() + time, [this] { return wrong(); });
  }

  // Hosts come up over some seconds, and so are guests protected. How many were not?
  std::size_t bring_up() {
    for (auto& host : d_.hosts) d_.power_on(*host, draw_.between(ms(100), ms(5000)));
    run_for(ms(7000));
    for (std::size_t i = 0; i < d_.guests.size(); ++i) d_.begin(home(i), d_.guests[i]);
    run_for(ms(1000));
    // A host's guests together: each request lets all hosts of the domain read some cells.
    for (std::size_t host = 0; host < d_.hosts.size(); ++host)
      d_.clock.in(draw_.between(ms(0), ms(10000)), [this, host] {
        for (std::size_t i = 0; i < kGuestsEach; ++i)
          d_.protect(*d_.hosts[host], d_.guests[host * kGuestsEach + i]);
      });
    run_for(ms(15000));
    return static_cast<std::size_t>(
        std::count_if(d_.guests.begin(), d_.guests.end(),
                      [](const auto& guest) { return !guest.is_protected; }));
  }

  json::object rest() {
    const auto before = d_.volume;
    const auto time = ms(10000);
    run_for(time);
    return {{"reads_per_s", static_cast<double>(d_.volume.reads - before.reads) / seconds(time)},
            {"writes_per_s",
             static_cast<double>(d_.volume.writes - before.writes) / seconds(time)}};
  }

  // One host in each of so many domains, each so long after the last. pull: its BMC goes with it.
  void lose_hosts(std::size_t domains, Duration apart, bool pull, Losses& losses) {
    const auto all = d_.options.domains;
    const auto first = draw_.below(all);
    for (std::size_t i = 0; i < std::min(domains, all); ++i) {
      const auto host = (first + i) % all * kHostsEach + draw_.below(kHostsEach);
      d_.clock.in(static_cast<int>(i) * apart, [this, host, pull] { lose(host, pull); });
    }
    run_for(static_cast<int>(std::min(domains, all)) * apart);
    end_round(losses);
  }

  // All hosts of one domain: the one that guards it goes on with their guests.
  void lose_domain(bool pull, Losses& losses) {
    const auto first = draw_.below(d_.options.domains) * kHostsEach;
    for (std::size_t i = 0; i < kHostsEach; ++i) lose(first + i, pull);
    end_round(losses);
  }

  // The volume answers nobody for a while that every lease outlasts.
  std::size_t pause_volume(Duration time) {
    const auto started = d_.qemus_started;
    for (auto& host : d_.hosts) d_.set_storage(*host, false);
    run_for(time);
    for (auto& host : d_.hosts) d_.set_storage(*host, true);
    run_for(ms(10000));
    return disturbed(started);
  }

  // A switch between both halves of so many domains fails in both networks, and is mended.
  std::size_t split(std::size_t domains) {
    const auto started = d_.qemus_started;
    const auto set = [&](bool on) {
      for (std::size_t domain = 0; domain < std::min(domains, d_.options.domains); ++domain)
        for (std::size_t a = 0; a < kHostsEach; ++a)
          for (std::size_t b = 0; b < kHostsEach; ++b)
            if ((a < kHostsEach / 2) != (b < kHostsEach / 2))
              d_.cut[domain * kHostsEach + a][domain * kHostsEach + b] = {on, on};
    };
    set(true);
    run_for(ms(15000));
    set(false);
    run_for(ms(10000));
    return disturbed(started);
  }

 private:
  Host& home(std::size_t guest) { return *d_.hosts[guest / kGuestsEach]; }

  // Guests that were started anew, or run nowhere, and hosts that are off.
  std::size_t disturbed(std::uint64_t started) {
    std::size_t running = 0;
    std::size_t off = 0;
    for (const auto& host : d_.hosts) {
      running += host->qemus.size();
      off += host->powered ? 0 : 1;
    }
    return d_.qemus_started - started + (d_.guests.size() - running) + off;
  }

  void lose(std::size_t at, bool pull) {
    auto& host = *d_.hosts[at];
    auto& lost = losses_[at];
    lost.at = d_.clock.now();
    for (const auto& [guest, qemu] : host.qemus) lost.missing.insert(guest);
    d_.power_off(host, pull, wardom::sim::kLateAfterOff);
  }

  // Until all is well again, or nothing more is to be hoped for; then the hosts come back.
  void end_round(Losses& losses) {
    const auto settled = [this] {
      return std::all_of(losses_.begin(), losses_.end(),
                         [](const auto& lost) { return lost.second.missing.empty(); });
    };
    const auto until = d_.clock.now() + ms(60000);
    while (!settled() && !wrong() && d_.clock.now() < until) run_for(ms(500));
    for (const auto& [at, lost] : losses_) {
      if (lost.decided) losses.decided.push_back(seconds(*lost.decided - lost.at));
      if (lost.back > Time{0}) losses.back.push_back(seconds(lost.back - lost.at));
      if (!lost.missing.empty()) ++losses.open;
      auto& host = *d_.hosts[at];
      host.bmc.powered = true;
      d_.power_on(host, draw_.between(ms(300), ms(3000)));
    }
    losses_.clear();
    run_for(ms(18000));
  }

  Domain d_;
  wardom::sim::Stream draw_;
  std::map<std::size_t, Loss> losses_;  // by the host's index
};

// With the default settings and BMCs that read off. Two domains, since no others take part.
Losses switch_domain_off(std::uint64_t seed) {
  wardom::sim::Options options;
  options.seed = seed;
  options.domains = 2;
  options.hosts = 2 * kHostsEach;
  options.guests = options.hosts * kGuestsEach;
  options.timing = wardom::timing_of(wardom::Profile::normal);
  options.acks_lost = 0;
  options.lease = options.ride_out = true;
  options.majority = wardom::kDefaultMajorityTimeout;
  options.isolation = wardom::IsolationResponse::leave;
  Site site(options);
  Losses losses;
  if (site.bring_up() == 0) site.lose_domain(false, losses);
  if (site.wrong()) std::fprintf(stderr, "%s\n", site.what().c_str());
  return site.wrong() ? Losses{} : losses;
}

int run(const Arguments& arguments) {
  const auto domains = static_cast<std::size_t>(arguments.domains);
  const auto before = std::clock();
  json::object rest;
  double heap = 0;
  Losses rolling, rack, row, whole;
  std::size_t paused = 0;
  std::size_t divided = 0;
  for (int round = 0; round < arguments.rounds; ++round) {
    wardom::sim::Options options;
    options.seed = arguments.seed + static_cast<std::uint64_t>(round);
    options.domains = domains;
    options.hosts = domains * kHostsEach;
    options.guests = options.hosts * kGuestsEach;
    options.timing = wardom::timing_of(wardom::Profile::fast);
    options.acks_lost = 0;
    options.lease = true;
    options.isolation = wardom::IsolationResponse::leave;
    options.volume_rate = arguments.volume_rate;
    const auto empty = ::mallinfo2().uordblks;
    Site site(options);
    if (const auto open = site.bring_up(); open > 0 && !site.wrong()) {
      std::fprintf(stderr, "%zu guests could not be protected\n", open);
      return 1;
    }
    heap = static_cast<double>(::mallinfo2().uordblks - empty) /
           static_cast<double>(options.hosts) / 1024;
    rest = site.rest();
    paused += site.pause_volume(ms(2500));
    divided += site.split(kSplit);
    site.lose_hosts(kRolling, ms(250), false, rolling);
    site.lose_hosts(kRack, Duration{0}, true, rack);
    site.lose_hosts(domains * 4 / 5, Duration{0}, true, row);
    if (domains > 1) site.lose_domain(true, whole);
    if (site.wrong()) {
      std::fprintf(stderr, "seed %llu: %s\n", static_cast<unsigned long long>(options.seed),
                   site.what().c_str());
      return 1;
    }
  }
  const json::object all{
      {"domains", domains},
      {"hosts", domains * kHostsEach},
      {"guests", domains * kHostsEach * kGuestsEach},
      {"rounds", arguments.rounds},
      {"volume_at_rest", rest},
      {"heap_per_host_kib", heap},
      {"one_host_after_another", rolling.told()},
      {"rack", rack.told()},
      {"row", row.told()},
      {"whole_domain", whole.told()},
      {"domain_switched_off_with_defaults", switch_domain_off(arguments.seed).told()},
      {"disturbed_by_storage_pause", paused},
      {"disturbed_by_splits", divided},
      {"cpu_s", static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC}};
  std::printf("%s\n", json::serialize(all).c_str());
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{"Runs the same faults in a simulated site of so many domains of eight hosts."};
  Arguments arguments;
  app.add_option("--domains", arguments.domains)
      ->check(CLI::Range(1, static_cast<int>(wardom::sim::kMaxHosts / kHostsEach)));
  app.add_option("--seed", arguments.seed);
  app.add_option("--rounds", arguments.rounds, "so many sites, one after another")
      ->check(CLI::PositiveNumber);
  app.add_option("--volume-rate", arguments.volume_rate,
                 "requests that the storage serves in a second");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 2;
  }
  return run(arguments);
}
