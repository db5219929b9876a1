// wardomd's side of health: the exchange with wardom-health, and what people are shown.
#include "libha/features/health/health_views.hpp"

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/commands.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/status/metrics.hpp"
#include "libha/features/status/why.hpp"
#include "libha/wire/host_report.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {
namespace {

using Catch::Contains;
using core::HealthState;

health::Report memory_fault() {
  health::Report report;
  report.health.state = HealthState::evacuating;
  report.health.findings.push_back({.component = core::Component::memory,
                                    .part = "DIMM A1",
                                    .rule = "uncorrected",
                                    .calls_for = HealthState::evacuating,
                                    .what = "DIMM A1 had an uncorrected error",
                                    .latched = true});
  report.sources.push_back({"ipmi", health::SourceState::Is::failed, "no answer", 0, 4, 0});
  return report;
}

// Host n1 of a simulated domain, with one guest.
struct Examined {
  Config config = two_hosts();
  TwoHosts two{1};
  std::vector<core::Note> told;
  HealthIntake intake{
      config,
      {[this](core::Input input) { two.domain.to_daemon(host(), sim::us(10), std::move(input)); },
       [this](const core::Note& note) { told.push_back(note); }}};

  Examined() {
    two.power_on();
    two.run(sim::ms(5000));
    two.protect_all_on(host());
  }
  sim::Host& host() { return *two.domain.hosts[0]; }
  StatusContext sight() {
    StatusContext sight{config, *config.find_host(host().id), *host().loop, {}};
    sight.health = &intake;
    return sight;
  }
  boost::json::value send(const boost::json::object& request) {
    boost::json::value reply;
    const auto now = [this] { return sight(); };
    CommandHandlers handlers(now, now);
    handlers.add(intake);
    dispatch(handlers, Socket::control, request,
             [&](boost::json::value got) { reply = std::move(got); });
    return reply;
  }
  health::Guidance send(const health::Report& report) {
    return health::guidance_from(send(health::report_request(report)).at("result")).value();
  }
  void run(int seconds) {
    for (; seconds > 0; --seconds) {
      two.run(sim::ms(1000));
      intake.every_second(host().loop->now().at);
    }
  }
  std::string shown(const char* key) {
    return boost::json::serialize(mapping::write(status(sight())).at(key));
  }
};

}  // namespace

TEST_CASE_METHOD(Examined, "finding_is_shown_in_status_why_and_metrics") {
  send(memory_fault());
  run(20);
  const auto guidance = send(memory_fault());
  CHECK_FALSE(guidance.in_force);
  CHECK(guidance.sample.parts.size() == 3);
  CHECK_THAT(shown("problems"),
             Contains("DIMM A1 had an uncorrected error") && Contains("`wardomctl host clear n1`"));
  CHECK_THAT(boost::json::serialize(mapping::write(why(sight(), {"n1"}).value())),
             Contains("now: DIMM A1 had"));
  CHECK_THAT(health_metrics(domain_health(sight()), own_health(sight())),
             Contains("wardom_health_findings{component=\"memory\",calls_for=\"evacuating\"} 1") &&
                 Contains("wardom_health_source_failures_total{source=\"ipmi\"} 4"));
}

TEST_CASE_METHOD(Examined, "missing_collector_is_a_problem_only_where_it_is_wanted") {
  run(60);
  CHECK_THAT(shown("problems") + shown("notes"), !Contains("health"));
  config.health.given = true;
  CHECK_THAT(shown("problems"), Contains("wardom-health does not run"));
  CHECK(host_here(sight()).health->wanted);
  send(memory_fault());
  CHECK_THAT(shown("problems"), !Contains("wardom-health"));
  CHECK_THAT(shown("notes"), Contains("source ipmi cannot be read: no answer"));
  run(60);
  CHECK_THAT(shown("problems"), Contains("wardom-health has stopped reporting"));
  CHECK(intake.summary().findings.empty());
}

TEST_CASE_METHOD(Examined, "action_is_told_once_and_a_wrong_report_is_refused") {
  health::Report report;
  report.actions.emplace_back("libvirtd was restarted");
  send(report);
  REQUIRE(told.size() == 1);
  CHECK(told[0].event == core::Event::health_action);
  const auto reply = send(boost::json::object{{"do", "health-report"}, {"state", 3}});
  CHECK(reply.at("exit") == kUsage);
  CHECK(told.size() == 1);
}

TEST_CASE_METHOD(Examined, "guidance_tells_of_a_silent_libvirtd_until_it_answers") {
  const auto tell = [&](runtime::Arrival arrival) { intake.before_turn({&arrival, 1}); };
  CHECK_FALSE(send(health::Report{}).libvirt_silent);
  tell(port::HypervisorSilent{true});
  const auto guidance = send(health::Report{});
  CHECK(guidance.libvirt_silent);
  CHECK(guidance.restart_barred.empty());
  tell(port::HypervisorUp{});
  CHECK_FALSE(send(health::Report{}).libvirt_silent);
}

TEST_CASE_METHOD(Examined, "host_report_carries_the_gravest_findings") {
  auto report = memory_fault();
  report.health.findings[0].risk = 0.125;
  report.health.findings.resize(core::kMaxFindings, report.health.findings[0]);
  send(report);
  wire::HostReport sent;
  sent.health = intake.summary();
  CHECK(sent.health.omitted == core::kMaxFindings - wire::kMaxSummaryFindings);
  const auto bytes = wire::encode_host_report(sent);
  wire::Reader in(bytes);
  CHECK(wire::read_host_report(in, kFirstLevel) == sent);
  CHECK(own_health(sight()).hosts.at(0).findings.size() == core::kMaxFindings);
}

TEST_CASE("beat_loss_is_that_of_the_best_peer_without_outages") {
  BeatLoss loss(timing_of(Profile::normal));
  Instant now;
  const auto hear = [&](std::uint16_t from, std::uint64_t sequence) {
    Beat beat;
    beat.from = HostId{from};
    beat.run = 1;
    beat.link = Link::mgmt;
    beat.sequence = Sequence{sequence};
    loss.on_beat(beat, now);
  };
  for (std::uint64_t i = 0; i <= 100; ++i, now = now + sim::ms(100)) {
    if (i % 10 != 5) hear(2, i);
    if (i % 2 == 0) hear(3, i);
  }
  CHECK(loss.take(Link::mgmt) == 10.0);
  CHECK_FALSE(loss.take(Link::mgmt));
  CHECK_FALSE(loss.take(Link::storage));
  now = now + sim::ms(60'000);
  for (std::uint64_t i = 700; i <= 800; ++i, now = now + sim::ms(100)) hear(2, i);
  CHECK(loss.take(Link::mgmt) == 0.0);
}

}  // namespace wardom::daemon
