#include "test/sim/site_events.hpp"

#include <array>
#include <chrono>

namespace wardom::sim {
namespace {

struct Event {
  const Options& options;
  std::size_t round;
  Stream draw;
  std::vector<Fault>& faults;
  Time start{draw.between(Time{0}, ms(5000))};

  void add(FaultKind kind, std::size_t host, Duration after, Duration lasts) {
    using std::chrono::floor, std::chrono::microseconds;
    faults.push_back({round, floor<microseconds>(start + after), kind, host,
                      draw.below(options.hosts), floor<microseconds>(lasts)});
  }
  Duration up_to(Duration most) { return draw.between(Duration{0}, most); }

  // Paths time out and return one by one, and some hosts fail meanwhile. At times a host keeps its
  // path, and may judge the others.
  void storage_stalls() {
    const auto spread = draw.chance(600) ? ms(1500) : options.timing.feed_window;
    const auto lasts = draw.between(ms(5000), ms(26000));
    const bool all = draw.chance(600);
    for (std::size_t host = 0; host < options.hosts; ++host)
      if (all || draw.chance(650))
        add(FaultKind::storage_stall, host, up_to(spread), lasts + up_to(spread));
    hosts_fail_within(lasts / 2);
  }
  // The volume is a LUN of its own. The guests' store may fail later, too.
  void volume_paths_fail() {
    const auto lasts = draw.between(ms(4000), ms(26000));
    for (auto count = 1 + draw.below(2); count > 0; --count) {
      const auto host = draw.below(options.hosts);
      add(FaultKind::volume_cut, host, up_to(ms(3000)), lasts);
      if (const auto after = up_to(lasts); draw.chance(250))
        add(FaultKind::storage_stall, host, after, lasts - after);
    }
    hosts_fail_within(lasts / 2);
  }
  // TCP has backed off in an outage of all, each host for another time.
  void storage_returns_apart() {
    const auto lasts = draw.between(ms(3000), ms(8000));
    for (std::size_t host = 0; host < options.hosts; ++host)
      add(FaultKind::storage_stall, host, Duration{0}, lasts + up_to(ms(18000)));
  }
  void hosts_fail_within(Duration time) {
    constexpr std::array kFailures{FaultKind::power_cut, FaultKind::pull,        FaultKind::hang,
                                   FaultKind::reset,     FaultKind::daemon_kill, FaultKind::cut_all,
                                   FaultKind::cut_pair,  FaultKind::keeper_kill};
    for (auto count = draw.below(3); count > 0; --count) {
      const auto host = draw.below(options.hosts);
      const auto kind = kFailures.at(draw.below(kFailures.size()));
      const auto after = up_to(time);
      add(kind, host, after, draw.between(ms(500), ms(25000)));
      if (draw.chance(500)) add(FaultKind::bmc_unreachable, host, after, ms(30000));
    }
  }
  // It carries both links and the storage of its hosts, and returns port by port.
  void switch_restarts() {
    const auto lasts = draw.between(ms(1000), ms(6000));
    for (std::size_t host = 0; host < options.hosts; ++host) {
      if (!draw.chance(600)) continue;
      const auto away = lasts + up_to(ms(4000));
      add(FaultKind::cut_all, host, Duration{0}, away);
      add(FaultKind::storage_stall, host, Duration{0}, away);
    }
  }
  // The hosts' UPSs run out one after the other. Some hosts stay down.
  void power_fails() {
    const auto spread = draw.chance(500) ? ms(500) : ms(14000);
    for (std::size_t host = 0; host < options.hosts; ++host) {
      const auto after = up_to(spread);
      const auto off = draw.chance(250) ? ms(1000) : spread - after + ms(4100) + up_to(ms(8000));
      add(FaultKind::power_cut, host, after, off);
    }
  }
};

}  // namespace

void draw_site_event(const Options& options, std::size_t round, std::vector<Fault>& faults) {
  Stream draw(options.seed, 1000 * round + 43);
  if (!options.site_events || !draw.chance(450)) return;
  if (draw.chance(500)) faults.clear();
  const auto kind = draw.below(10);
  Event event{options, round, draw, faults};
  if (kind < 6)
    event.storage_stalls();
  else if (kind < 8)
    event.switch_restarts();
  else
    event.power_fails();
}

void draw_lone_host(const Options& options, std::size_t round, std::vector<Fault>& faults) {
  Stream draw(options.seed, 1000 * round + 272);
  if (!options.site_events || !draw.chance(250)) return;
  if (draw.chance(500)) faults.clear();
  const bool alone = draw.chance(750);
  Event event{options, round, draw, faults};
  if (alone)
    event.volume_paths_fail();
  else
    event.storage_returns_apart();
}

// As quick as systemd's, and one at a time.
void draw_restarts(const Options& options, std::size_t round, std::vector<Fault>& faults) {
  if (!options.restarts) return;
  Event event{options, round, Stream(options.seed, 1000 * round + 275), faults};
  if (event.draw.chance(300)) {
    faults.clear();
    event.add(FaultKind::volume_outage, 0, event.up_to(ms(2000)), ms(26000));
  }
  for (auto after = event.up_to(ms(3000)); after < ms(22000);
       after += ms(3000) + event.up_to(ms(6000))) {
    const auto kind =
        event.draw.chance(500) ? FaultKind::daemon_restart : FaultKind::keeper_restart;
    const auto host = event.draw.below(options.hosts);
    event.add(kind, host, after, event.draw.between(ms(100), ms(500)));
  }
}

void draw_store_stall(const Options& options, std::size_t round, std::vector<Fault>& faults) {
  if (!options.store_stalls) return;
  Event event{options, round, Stream(options.seed, 1000 * round + 274), faults};
  const auto first = event.draw.below(options.hosts);
  for (std::size_t host = 0; host < options.hosts; ++host) {
    if (host != first && !event.draw.chance(200)) continue;
    const auto after = event.up_to(ms(3000));
    event.add(FaultKind::store_stall, host, after, event.draw.between(ms(2000), ms(30000)));
  }
}

}  // namespace wardom::sim
