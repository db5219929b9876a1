#include "libha/core/health/cause_correlator.hpp"

#include <array>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace wardom::core {
namespace {

// Three hosts with the default times: a cause settles in 90 s, and lingers for 45 min.
struct CorrelatorRig {
  CauseCorrelator correlator{HealthPolicy{}};
  std::array<HealthRecord, 3> records;
  HealthRuling ruling;
  Instant now;

  static HostId id(std::size_t host) { return HostId{static_cast<std::uint16_t>(host + 1)}; }
  void warm(std::size_t host, HealthState state) {
    records.at(host).causes = {{Component::temperature, state, false, true}};
    weigh();
  }
  void weigh() {
    std::vector<HostRecord> hosts;
    hosts.reserve(records.size());
    for (std::size_t host = 0; host < records.size(); ++host)
      hosts.push_back({id(host), &records.at(host)});
    ruling.hosts = correlator.weigh(hosts, ruling, now);
  }
  void wait_minutes(int count) {
    for (int i = 0; i < count; ++i) {
      now = now + std::chrono::minutes{1};
      weigh();
    }
  }
  const HostRuling& ruled(std::size_t host) const {
    REQUIRE(ruling.find(id(host)) != nullptr);
    return *ruling.find(id(host));
  }
};

}  // namespace

TEST_CASE_METHOD(CorrelatorRig, "a_cause_settles_anew_when_it_gets_graver", "[correlator]") {
  warm(0, HealthState::quarantined);
  wait_minutes(1);
  CHECK(ruled(0).called == HealthState::watch);
  CHECK(ruled(0).brake == HealthBrake::settling);
  wait_minutes(1);
  warm(0, HealthState::evacuating);
  CHECK(ruled(0).called == HealthState::quarantined);
  wait_minutes(2);
  CHECK(ruled(0).called == HealthState::evacuating);
  CHECK(ruled(0).brake == HealthBrake::none);
}

TEST_CASE_METHOD(CorrelatorRig, "a_second_host_makes_a_settled_cause_shared", "[correlator]") {
  warm(0, HealthState::evacuating);
  wait_minutes(5);
  warm(1, HealthState::watch);
  CHECK(ruled(0).called == HealthState::watch);
  CHECK(ruled(0).brake == HealthBrake::shared);
  CHECK(ruled(1).shared.any());
}

TEST_CASE_METHOD(CorrelatorRig, "an_old_finding_of_another_host_excuses_nothing", "[correlator]") {
  warm(1, HealthState::watch);
  warm(2, HealthState::watch);
  wait_minutes(120);
  warm(0, HealthState::evacuating);
  wait_minutes(2);
  CHECK(ruled(0).called == HealthState::evacuating);
  correlator.forget();
  weigh();
  CHECK(ruled(0).called == HealthState::evacuating);
  CHECK(ruled(1).shared.any());
}

TEST_CASE_METHOD(CorrelatorRig, "a_host_that_warms_late_joins_the_room", "[correlator]") {
  warm(1, HealthState::evacuating);
  warm(2, HealthState::watch);
  wait_minutes(120);
  warm(0, HealthState::evacuating);
  wait_minutes(2);
  CHECK(ruled(0).brake == HealthBrake::shared);
}

TEST_CASE_METHOD(CorrelatorRig, "the_last_host_to_cool_has_time_but_not_for_ever", "[correlator]") {
  warm(0, HealthState::evacuating);
  warm(1, HealthState::evacuating);
  records[1].causes.clear();
  if (GENERATE(false, true)) correlator.forget();
  wait_minutes(40);
  CHECK(ruled(0).called == HealthState::watch);
  wait_minutes(10);
  CHECK(ruled(0).called == HealthState::evacuating);
}

TEST_CASE_METHOD(CorrelatorRig, "an_own_cause_counts_at_once_beside_a_shared_one", "[correlator]") {
  warm(0, HealthState::evacuating);
  warm(1, HealthState::evacuating);
  records[0].causes.push_back({Component::cpu, HealthState::quarantined, false, false, true});
  weigh();
  CHECK(ruled(0).called == HealthState::quarantined);
  CHECK(ruled(0).component == Component::cpu);
  CHECK(ruled(0).sheds);
}

}  // namespace wardom::core
