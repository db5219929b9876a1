// What a monitoring system reads of wardomd; shipped alerts and dashboards read nothing else.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <fstream>
#include <regex>
#include <set>

#include "libha/features/health/health_views.hpp"
#include "libha/features/status/metrics.hpp"
#include "test/unit/features/status/views_fixture.hpp"

using namespace wardom;

namespace {

wire::StepMessage step(core::Step what, std::int64_t at_ms, const char* text) {
  wire::StepMessage message;
  message.teller = HostId{1};
  message.step = what;
  message.at = WallTime{at_ms};
  message.text = text;
  return message;
}

std::string told() {
  const auto config = daemon::two_hosts();
  daemon::TwoHosts two(1);
  two.power_on();
  two.run(sim::ms(5000));
  auto& host = *two.domain.hosts[0];
  auto& guest = two.domain.guests[0];
  host.definitions[guest.id] = guest.version;
  two.domain.run_qemu(host, guest.id, guest.version, "its administrator");
  two.domain.from_libvirt(host, sim::us(100),
                          port::GuestChanged{two.domain.state_of(host, guest.id)});
  two.run(sim::ms(100));
  two.domain.protect(host, guest);
  two.run(sim::ms(10'000));  // the pace of the volume is told after some writes
  daemon::StatusContext sight{config, *config.find_host(host.id), *host.loop, {}};
  sight.reports_waiting["pager"] = 3;
  daemon::Metrics metrics;
  const WallTime first{1000};
  metrics.on_step(step(core::Step::verdict, 1500, "dead, by power-off: BMC read off 2 times"),
                  first, HostId{1});
  metrics.on_step(step(core::Step::running, 4000, "g1 runs here"), first, HostId{1});
  metrics.on_step(step(core::Step::running, 4000, "told by another host"), first, HostId{2});
  return metrics.text(daemon::status(sight)) +
         daemon::health_metrics(daemon::domain_health(sight), daemon::own_health(sight));
}

std::set<std::string> names_in(const std::string& text) {
  static const std::regex kName("wardom_[a-z_]+");
  return {std::sregex_token_iterator(text.begin(), text.end(), kName),
          std::sregex_token_iterator()};
}

}  // namespace

TEST_CASE("metrics_tell_the_domain_and_count_recoveries") {
  const auto text = told();
  for (const char* line :
       {"wardom_domain_info{domain=\"d1\"} 1\n", "wardom_decider_known 1\n", "wardom_armed 1\n",
        "wardom_host_state{host=\"n2\",state=\"alive\"} 1\n",
        "wardom_link_up{host=\"n2\",link=\"storage\"} 1\n",
        "wardom_guests{state=\"running\"} 1\n", "wardom_guests_down 0\n",
        "wardom_reports_waiting{sink=\"pager\"} 3\n",
        "wardom_recoveries_total{proof=\"power-off\"} 1\n",
        "wardom_decision_seconds_bucket{le=\"0.5\"} 1\n",
        "wardom_guest_down_seconds_bucket{le=\"2\"} 0\n",
        "wardom_guest_down_seconds_bucket{le=\"5\"} 1\n", "wardom_guest_down_seconds_sum 3\n",
        "wardom_guest_down_seconds_count 1\n"}) {
    INFO(line << "\nin\n" << text);
    CHECK(text.find(line) != std::string::npos);
  }
}

TEST_CASE("shipped_alerts_and_dashboard_name_only_what_is_told") {
  const auto known = names_in(told());
  for (const char* file : {"wardom.rules.yml", "wardom-dashboard.json"}) {
    std::ifstream in(std::string(MONITORING) + file);
    const std::string text{std::istreambuf_iterator<char>(in), {}};
    const auto used = names_in(text);
    CHECK(used.size() > 5);
    for (const auto& name : used) {
      INFO(file << ": " << name);
      CHECK(known.contains(name));
    }
  }
}
