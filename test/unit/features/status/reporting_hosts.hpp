// Two hosts that report their problems to each other.
#pragma once

#include <array>
#include <boost/json.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libha/features/migration/migration_tls.hpp"
#include "libha/features/status/overview.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {

// The simulator's two loops, each with an Overview, and a ring between those.
struct Reporting {
  Config config = two_hosts();
  TwoHosts two{1};
  std::array<std::unique_ptr<Overview>, 2> overviews;
  std::array<std::vector<core::Problem>, 2> local;
  std::array<TlsState, 2> tls;
  const catalogue::Catalogue* words{&catalogue::shipped()};
  std::function<wire::HostReport(wire::HostReport)> on_the_ring{std::identity()};
  std::size_t messages{0};

  Reporting() {
    two.power_on();
    two.run(sim::ms(5000));
    two.domain.begin(*two.domain.hosts[0], two.domain.guests[0]);
    two.run(sim::ms(3000));
    two.domain.protect(*two.domain.hosts[0], two.domain.guests[0]);
    two.run(sim::ms(3000));
    for (std::size_t i = 0; i < 2; ++i)
      overviews[i] =
          std::make_unique<Overview>(id(i), loop(1 - i).member().evidence().of(id(i)).beats.run,
                                     config.timing, [this](const wire::HostReport& report) {
                                       ++messages;
                                       for (const auto& each : overviews)
                                         each->on_report(on_the_ring(report));
                                     });
    for (std::size_t i = 0; i < 2; ++i) ring(i, {id(0), id(1)});
  }
  HostId id(std::size_t i) const { return two.domain.hosts[i]->id; }
  const runtime::Loop& loop(std::size_t i) const { return *two.domain.hosts[i]->loop; }
  void ring(std::size_t i, const std::vector<HostId>& daemons) {
    const std::vector<runtime::Arrival> arrivals{port::RingMembers{daemons, {}, {}}};
    overviews[i]->before_turn(arrivals, loop(i).now().at);
  }
  StatusContext sight(std::size_t i) const {
    StatusContext sight{config, *config.find_host(id(i)), loop(i), {}};
    sight.problems = local[i];
    sight.words = words;
    sight.tls = &tls[i];
    sight.overview = overviews[i].get();
    sight.reports = &overviews[i]->reports();
    return sight;
  }
  void run(int seconds) {
    for (; seconds > 0; --seconds) {
      two.run(sim::ms(1000));
      for (std::size_t i = 0; i < 2; ++i) {
        overviews[i]->every_second(loop(i).member(), loop(i).now().at);
        overviews[i]->publish(sight(i));
      }
    }
  }
  std::string shown(std::size_t i, const char* key = "problems") const {
    return boost::json::serialize(mapping::write(status(sight(i))).at(key));
  }
  void tell(std::size_t i, const runtime::Arrival& arrival) {
    two.domain.to_daemon(*two.domain.hosts[i], sim::us(10), arrival);
    two.run(sim::ms(1));
  }
};

}  // namespace wardom::daemon
