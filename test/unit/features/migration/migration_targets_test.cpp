// Which hosts a guest could migrate to, on what terms, and at what pace.
#include "libha/features/migration/migration_targets.hpp"

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <fstream>
#include <string>

#include "libha/features/migration/link_paces.hpp"
#include "libha/features/migration/migration_terms.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {
namespace {

// A guest of n1, which could go to n2.
struct Leaving {
  Leaving() {
    config.migration = Config::Migration{};
    two.power_on();
    two.run(sim::ms(10000));
    guest.name = "g";
    guest.memory_kib = 1024;
  }
  Sight sight() { return {config, config.hosts.front(), *two.domain.hosts[0]->loop, {}}; }

  // Ids: "!" before a refusal, "?" before a remark.
  static std::string ids(const preflight::Findings& findings) {
    std::string all;
    for (const auto& one : findings.refusals) all += "!" + one.id;
    for (const auto& one : findings.remarks) all += "?" + one.id;
    return all;
  }
  std::string named() { return ids(judge_target(sight(), guest, facts, ask)); }
  // The target, or why there is none.
  std::string chosen() {
    const auto ranked = rank_targets(sight(), guest, facts, 4);
    REQUIRE(ranked.targets.size() + ranked.excluded.size() == 1);
    return ranked.targets.empty() ? ranked.excluded.front().finding.id
                                  : ranked.targets.front().name;
  }
  MigrationPlan terms() {
    MigrationPlan plan{"g", "n1"};
    settle_terms(sight(), guest, ask, plan);
    return plan;
  }

  Config config = two_hosts();
  TwoHosts two{0};
  GuestEntry guest;
  preflight::GuestFacts facts;
  MigrationAsk ask{{}, HostId{2}};
};

TEST_CASE_METHOD(Leaving, "an_avoided_host_may_be_named_and_is_never_chosen") {
  CHECK(named().empty());
  CHECK(chosen() == "n2");
  guest.rules.avoid = {HostId{2}};
  CHECK(named() == "?avoided");
  CHECK(chosen() == "avoided");
}

TEST_CASE_METHOD(Leaving, "a_host_without_the_label_may_be_named_and_is_never_chosen") {
  guest.rules.labels = {"ssd"};
  CHECK(named() == "?label");
  CHECK(chosen() == "label");
}

TEST_CASE_METHOD(Leaving, "every_obstacle_of_a_named_host_is_told_and_none_binds_pacemaker") {
  guest.rules.avoid = {HostId{2}};
  guest.rules.labels = {"ssd"};
  guest.memory_kib = 1ULL << 40U;
  CHECK(named() == "!target-full?avoided?label");
  ask.cause = core::MigrationCause::pacemaker;
  CHECK(named() == "?avoided?label?target-full");
}

TEST_CASE_METHOD(Leaving, "post_copy_is_off_unless_asked_for_and_a_guest_can_forbid_it") {
  CHECK(terms().spec.allow_post_copy == false);
  ask.mode = core::MigrationMode::post_copy;
  CHECK(terms().spec.allow_post_copy == true);
  guest.migration.post_copy = false;
  CHECK(ids(terms().findings) == "!post-copy-not-allowed");
  CHECK(terms().exit_code == kRefused);
  CHECK_THAT(refusal_text(terms()), Catch::Contains("guest set g --post-copy on"));
  guest.migration.post_copy = true;
  CHECK(terms().possible());
  ask.mode = core::MigrationMode::pre_copy;
  CHECK(terms().spec.allow_post_copy == false);
}

TEST_CASE("a_plan_names_what_the_versions_cannot_do") {
  core::MigrationPolicy policy;
  MigrationPlan plan{"g", "n1"};
  plan.targets = {{HostId{2}, "n2"}};
  const core::HypervisorVersions old{9'000'000, 7'002'000};
  remark_on_versions(policy, {}, {}, plan);
  policy.streams = 2;
  remark_on_versions(policy, old, old, plan);
  CHECK(remark_text(plan).empty());
  plan.spec.method = core::MigrationMethod::post_copy;
  remark_on_versions(policy, old, old, plan);
  CHECK_THAT(remark_text(plan), Catch::Contains("streams = 2") && Catch::Contains("QEMU 10.1"));
  remark_on_versions(policy, old, {14'000'000, 10'000'000}, plan);
  CHECK_THAT(remark_text(plan), Catch::Contains("not tested with libvirt 14.0, which n2 has"));
  CHECK(plan.possible());
}

TEST_CASE("post_copy_with_a_known_fault_needs_the_risk_accepted") {
  core::MigrationPolicy policy;
  policy.accept_post_copy_risk = GENERATE(false, true);
  MigrationAsk ask;
  const auto mode = ask.mode =
      GENERATE(core::MigrationMode::automatic, core::MigrationMode::post_copy);
  ask.cause = GENERATE(core::MigrationCause::command, core::MigrationCause::pacemaker);
  MigrationPlan plan{"g", "n1"};
  plan.spec.allow_post_copy = true;
  judge_post_copy(policy, {"QEMU errs"}, ask, plan);
  const bool refused = !policy.accept_post_copy_risk && mode == core::MigrationMode::post_copy &&
                       ask.cause == core::MigrationCause::command;
  REQUIRE(plan.possible() != refused);
  CHECK_THAT(refused ? refusal_text(plan) : remark_text(plan), Catch::Contains("QEMU errs"));
  if (refused) return;
  CHECK(plan.spec.allow_post_copy == policy.accept_post_copy_risk);
  CHECK(ask.mode == (policy.accept_post_copy_risk ? mode : core::MigrationMode::pre_copy));
}

TEST_CASE("a_refused_plan_has_every_key_and_null_for_what_is_unknown") {
  MigrationPlan plan{"g", "n1"};
  plan.refuse({"paused", "it is paused \xff", ""});
  const auto shown = mapping::write(dry_run_of(plan));
  CHECK(shown.at("possible") == false);
  for (const char* key :
       {"to", "mode", "estimate_s", "estimate_unsure", "converges", "link", "encrypted"})
    CHECK(shown.at(key).is_null());
  CHECK(boost::json::parse(boost::json::serialize(shown)) == shown);
}

TEST_CASE_METHOD(Leaving, "a_links_pace_outlives_the_daemon") {
  const needs_test::Storage storage;
  const auto file = storage.root + "/link-paces";
  std::ofstream(file) << R"({"storage": {"bytes_per_second": "fast"}})";
  LinkPaces paces(file);
  config.migration->link_rate_mib = 50;
  CHECK(paces.of(sight(), Link::storage, std::nullopt).source == RateSource::configured);
  CHECK(paces.of(sight(), Link::storage, 1000).source == RateSource::probe);

  core::MigrationEvent event{core::MigrationEvent::Kind::began, {}};
  event.spec.link = Link::storage;
  CHECK_FALSE(paces.on_event(event, Instant{}));
  paces.on_progress(
      {.guest = {}, .completed = true, .sent_bytes = 90'000'000, .bytes_per_second = 30'000'000});
  event.kind = core::MigrationEvent::Kind::done;
  paces.on_event(event, Instant{sim::ms(3400)})();
  const auto pace = LinkPaces(file).of(sight(), Link::storage, 1000);
  CHECK(pace.source == RateSource::migrations);
  CHECK(pace.bytes_per_second == 30'000'000);
  CHECK(pace.overhead == sim::ms(400));
}

}  // namespace
}  // namespace wardom::daemon
