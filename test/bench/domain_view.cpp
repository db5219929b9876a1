// bench-domain-view HOSTS GUESTS
//
// The processor time that the request `domain` takes in a simulated domain, which may be larger
// than any lab. For `scripts/bench console`.
#include <boost/json.hpp>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <string>

#include "libha/control/serialized_reply.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/status/overview.hpp"
#include "test/bench/ghost_site.hpp"
#include "test/sim/world.hpp"

namespace {

using namespace wardom;

constexpr int kRequests = 200;

template <class Work>
double cpu_ms_each(int times, const Work& work) {
  const auto began = std::clock();
  for (int i = 0; i < times; ++i) work();
  return 1000.0 * static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC / times;
}

void build_up(sim::Domain& domain) {
  const auto run = [&](Duration time) {
    domain.clock.run(domain.clock.now() + time, [] { return false; });
  };
  for (auto& host : domain.hosts) domain.power_on(*host, sim::ms(100));
  const auto home = [&](std::size_t guest) -> sim::Host& {
    return *domain.hosts[guest % domain.hosts.size()];
  };
  run(sim::ms(1500));
  for (std::size_t i = 0; i < domain.guests.size(); ++i) domain.begin(home(i), domain.guests[i]);
  run(sim::ms(3500));
  const auto& member = domain.hosts[0]->loop->member();
  for (int round = 0; round < 10 && member.protected_guests().size() < domain.guests.size();
       ++round) {
    for (std::size_t i = 0; i < domain.guests.size(); ++i)
      if (!domain.guests[i].is_protected) domain.protect(home(i), domain.guests[i]);
    run(sim::ms(2000));
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  sim::Options options;
  options.hosts = std::strtoul(argv[1], nullptr, 10);
  options.guests = std::strtoul(argv[2], nullptr, 10);
  options.timing = timing_of(Profile::normal);
  options.lease = true;
  sim::Domain domain(options);
  build_up(domain);
  if (domain.hosts[0]->loop->member().protected_guests().size() < options.guests) {
    std::cerr << "bench-domain-view: the simulated domain has not protected all guests\n";
    return 1;
  }

  const auto config = ghosts::numbered_hosts(1, static_cast<unsigned>(options.hosts));
  const daemon::Overview overview(HostId{1}, 1, options.timing, {});
  daemon::StatusContext sight{config, config.hosts[0], *domain.hosts[0]->loop, {}};
  sight.overview = &overview;
  sight.reports = &overview.reports();
  core::Now now{};
  daemon::LiveViews views(config, config.hosts[0], [&] { return sight; }, [&] { return now; }, {});
  std::string line;
  const auto ask = [&](const api::PollRequest& request) {
    views.domain({request, {}, [&](const auto& reply) { line = control::reply_line(reply); }});
  };
  boost::json::object figures{{"first_rendering_ms", cpu_ms_each(1, [&] { ask({}); })}};
  const auto result = boost::json::parse(line).at("result");
  for (const char* list : {"hosts", "guests", "problems"})
    figures[list] = result.at(list).as_array().size();
  figures["reply_bytes"] = line.size();
  figures["whole_reply_ms"] = cpu_ms_each(kRequests, [&] { ask({}); });
  figures["rendering_ms"] = cpu_ms_each(kRequests, [&] {
    now.at = now.at + daemon::kDomainRenderingLife;
    ask({result.at("stamp").as_string().c_str()});
  });
  std::cout << figures << "\n";
}
