// The requests `domain`, `site` and `balance-apply`.
#include <atomic>
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "libha/control/caller.hpp"
#include "libha/control/serialized_reply.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/balance/balance_applier.hpp"
#include "libha/features/status/live_views.hpp"
#include "test/unit/features/status/site_fixture.hpp"
#include "test/unit/features/status/views_fixture.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

struct LiveFixture {
  LiveFixture() {
    hosts.power_on();
    hosts.run(sim::ms(1500));
    auto& n2 = *hosts.domain.hosts[1];
    for (const auto& guest : hosts.domain.guests) hosts.domain.begin(n2, guest);
    hosts.run(sim::ms(5000));
    for (auto& guest : hosts.domain.guests) hosts.domain.protect(n2, guest);
    hosts.run(sim::ms(5000));
  }
  StatusContext sight() {
    ++renderings;
    StatusContext sight{config, config.hosts[0], *hosts.domain.hosts[0]->loop, {}};
    if (!trouble.empty())
      sight.problems = {
          {"host-disk-full"_problem, core::about(sight.self.id), {{"error", trouble}}}};
    return sight;
  }
  template <class Method>
  json::value ask(Method method, const json::object& request = {}) {
    json::value line;
    const auto keep = [&](const auto& reply) { line = json::parse(control::reply_line(reply)); };
    (views.*method)({mapping::read<api::PollRequest>(request).value(), request, keep});
    return line.at("result");
  }
  json::value domain_after(Duration time) {
    hosts.run(time);
    clock_ms += whole_ms(time);
    return ask(&LiveViews::domain);
  }
  json::value site_once(const char* state) {
    for (int i = 0; i < 6000; ++i) {
      if (auto site = ask(&LiveViews::whole_site); site.at("state") == state) return site;
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
    FAIL("the site never is " << state);
    return {};
  }
  Result<std::unique_ptr<site::CellSource>> open() {
    if (keeper_down) return failure("no keeper");
    auto volume = std::make_unique<site::GhostVolume>(2, 8);
    for (int i = ++opened; i > 0; --i) volume->ghosts.beat();
    return std::unique_ptr<site::CellSource>(std::move(volume));
  }

  TwoHosts hosts{2};
  Config config = ghosts::numbered_hosts(2, 4);
  std::string trouble;
  int renderings{0};
  std::atomic<std::int64_t> clock_ms{1000};
  std::atomic<int> opened{0};
  std::atomic<bool> keeper_down{false};
  LiveViews views{config, config.hosts[0], [this] { return sight(); },
                  [this] { return core::Now{{sim::ms(clock_ms)}, {clock_ms}}; },
                  [this](const auto& /*stop*/) { return open(); }};
};

json::value move_of(const char* guest, const char* to) {
  return json::object{{"guest", guest}, {"uuid", guest}, {"from", "n1"}, {"to", to}, {"why", "w"}};
}

// With a wardomd that plans to move a, b and c, and fails to migrate a.
struct ApplierFixture : LiveFixture {
  void serve(const json::object& request, const control::Answer& answer) {
    const auto name = api::envelope_of(request).do_;
    CHECK(request.at("caller").at("user") == "operator1");
    if (name == "balance-plan")
      return answer(control::reply_with(json::object{
          {"moves", json::array{move_of("a", "n2"), move_of("b", "n2"), move_of("c", "n2")}}}));
    if (name == "balance-may-apply")
      return answer(migrated.size() < allowed ? control::reply_with(json::object{})
                                              : control::reply_error(3, "a recovery"));
    if (name == "migration-request") {
      CHECK(request.at("mode") == "pre-copy");
      CHECK(request.at("balance") == json::object{{"from", "n1"}, {"why", "w"}});
      migrated.emplace_back(request.at("guest").as_string());
    }
    if (migrated.back() == "a" && throws) throw std::runtime_error("planted");
    if (migrated.back() == "b" && silences > 0) {
      --silences;
      // As the relay does: only at first it says that the source has just fallen silent.
      auto error = control::reply_error(1, "n1 is not in the ring");
      if (name == "migration-request") error.as_object()["silent"] = true;
      ids.emplace_back(request.at("id").as_string());
      return answer(error);
    }
    answer(migrated.back() == "a"
               ? control::reply_error(1, "no room")
               : control::reply_with(json::object{{"done", name == "migration-wait"}}));
  }
  template <class Asked>
  void call(void (BalanceApplier::*method)(const Call<Asked>&), const json::object& line,
            const control::Answer& answer) {
    if (const auto request = read_or_refuse<typename Asked::Request>(line, answer))
      (applier.*method)({*request, line, answer});
  }
  json::value apply(const json::array& moves) {
    json::value reply;
    call(&BalanceApplier::apply,
         {{"moves", moves}, {"caller", control::to_json({1000, "operator1"})}},
         [&](json::value given) { reply = std::move(given); });
    io.restart();
    io.run();
    return reply;
  }

  std::size_t allowed{9};
  bool throws{false};
  int silences{0};  // of the source of b
  std::vector<std::string> ids;
  std::vector<std::string> migrated;
  boost::asio::io_context io;
  BalanceApplier applier{
      [this] { return sight(); }, io,
      [this](const auto& request, const auto& answer) { serve(request, answer); },
      std::chrono::milliseconds{0}};
};

}  // namespace

TEST_CASE_METHOD(LiveFixture, "callers_share_a_rendering_and_a_stamp_spares_it") {
  const auto first = ask(&LiveViews::domain);
  CHECK(first.at("hosts").at(1).at("guests") == 2);
  CHECK(first.at("guests").at(0).at("owner") == "n2");
  CHECK(first.at("guests").at(0).at("state") == "running");
  CHECK(ask(&LiveViews::domain, {{"stamp", "another"}}) == first);
  CHECK(renderings == 1);
  CHECK(domain_after(sim::ms(500)).at("stamp") == first.at("stamp"));
  CHECK(renderings == 2);
  CHECK(ask(&LiveViews::domain, {{"stamp", first.at("stamp")}}) ==
        json::object{{"stamp", first.at("stamp")}, {"now_ms", 1500}, {"unchanged", true}});
  CHECK(opened == 0);
}

TEST_CASE_METHOD(LiveFixture, "a_shared_rendering_has_no_secret_and_outlasts_redaction") {
  trouble = "https://user:hunter2@hooks.example/path?token=hunter2";
  const control::Answer check = [](json::value reply) {
    redact_reply(reply);
    CHECK_THAT(serialize(json::parse(control::reply_line(reply)).at("result").at("problems")),
               Catch::Contains("hooks.example") && !Catch::Contains("hunter2"));
  };
  views.domain({{}, {}, check});
}

TEST_CASE_METHOD(LiveFixture, "a_dead_host_comes_first_and_its_guests_move") {
  ask(&LiveViews::domain);
  hosts.domain.power_off(*hosts.domain.hosts[1], false, {});
  const auto after = domain_after(sim::ms(60000));
  CHECK(after.at("hosts").at(1).at("state") == "dead");
  CHECK(after.at("hosts").at(1).at("load").is_null());
  CHECK(after.at("guests").at(0).at("owner") == "n1");
  CHECK(after.at("recovery").at("host") == "n2");
  CHECK(after.at("problems").at(0).at("severity") == "critical");
  CHECK(after.at("problems").at(0).at("hosts") == json::array{"n2"});
}

TEST_CASE_METHOD(LiveFixture, "nobody_confirms_the_running_guests_of_a_silent_host") {
  hosts.domain.admin_shutdown(hosts.domain.guests[1]);
  const auto before = domain_after(sim::ms(5000)).at("guests");
  CHECK(before.at(1).at("state") == "stopped");
  for (const auto& guest : before.as_array()) CHECK(!guest.as_object().contains("condition"));
  const auto check_once_host_is = [&](const char* state) {
    auto view = domain_after(sim::ms(500));
    for (int i = 0; i < 60 && view.at("hosts").at(1).at("state") != state; ++i)
      view = domain_after(sim::ms(500));
    REQUIRE(view.at("hosts").at(1).at("state") == state);
    CHECK(view.at("guests").at(0).at("condition") == "unconfirmed");
    CHECK(view.at("guests").at(1) == before.at(1));
  };
  hosts.domain.kill_daemon(*hosts.domain.hosts[1]);
  check_once_host_is("daemon-down");
  hosts.domain.power_off(*hosts.domain.hosts[1], /*pull=*/true, {});
  check_once_host_is("suspect");
}

TEST_CASE_METHOD(LiveFixture, "a_guest_that_is_off_and_should_run_is_down") {
  hosts.domain.power_off(*hosts.domain.hosts[1], false, {});
  hosts.run(sim::ms(60000));
  auto& n1 = *hosts.domain.hosts[0];
  const auto id = hosts.domain.guests[0].id;
  hosts.domain.stop_qemu(n1, id, port::StopCause::crashed);
  // No further, or it is restarted.
  hosts.domain.clock.run(hosts.domain.clock.now() + sim::ms(1000), [&] {
    return n1.loop->member().seen_here(id)->running == core::Running::no;
  });
  const auto guest = ask(&LiveViews::domain).at("guests").at(0);
  CHECK(guest.at("state") == "stopped");
  CHECK(guest.at("condition") == "down");
}

TEST_CASE_METHOD(LiveFixture, "the_site_shows_nothing_old_once_it_cannot_be_read") {
  const auto site = site_once("current");
  CHECK(site.at("hosts").as_array().size() == 8);
  CHECK(site.at("domains").at(0).at("own") == true);
  CHECK(site.at("domains").at(1).at("problems").at("critical") == 1);
  CHECK(site.at("problems").at(0).at("where") == "n6");
  CHECK(ask(&LiveViews::whole_site, {{"stamp", site.at("stamp")}}).at("unchanged") == true);
  keeper_down = true;
  const auto lost = site_once("unreadable");
  CHECK(lost.at("hosts").as_array().empty());
  CHECK(lost.at("age_ms").is_null());
  CHECK_THAT(serialize(lost.at("error")), Catch::Contains("no keeper"));
}

TEST_CASE_METHOD(ApplierFixture, "a_plan_that_is_stale_or_malformed_migrates_nothing") {
  CHECK(apply({move_of("b", "n2"), move_of("c", "n3")}).at("exit") == 3);
  CHECK(apply({move_of("b", "n2"), move_of("b", "n2")}).at("exit") == 2);
  CHECK(apply({1, 2}).at("exit") == 2);
  CHECK(migrated.empty());
  CHECK(mapping::write(applier.shown()).is_null());
}

TEST_CASE_METHOD(ApplierFixture, "a_plan_goes_on_after_a_failure_and_ends_at_a_refusal") {
  allowed = 2;
  CHECK(apply({move_of("a", "n2"), move_of("b", "n2"), move_of("c", "n2")}).at("ok") == true);
  CHECK(migrated == std::vector<std::string>{"a", "b"});
  const auto shown = mapping::write(applier.shown());
  CHECK(shown.at("finished") == true);
  CHECK(shown.at("by") == "operator1 on n1");
  CHECK(shown.at("moves").at(0).at("why") == "no room");
  CHECK(shown.at("moves").at(1).at("state") == "done");
  CHECK(shown.at("moves").at(2).at("state") == "skipped");
}

TEST_CASE_METHOD(ApplierFixture, "a_client_follows_a_whole_plan_and_can_stop_it") {
  json::array moves;
  std::vector<json::value> outcomes;
  const auto follow = [&](std::size_t move, const control::Answer& then) {
    call(&BalanceApplier::wait, {{"id", moves.at(move).at("id")}}, then);
  };
  const control::Answer keep = [&](json::value reply) { outcomes.push_back(std::move(reply)); };
  call(&BalanceApplier::apply,
       {{"moves", "all"}, {"caller", control::to_json({1000, "operator1"})}},
       [&](const json::value& reply) {
         CHECK(reply.at("result").at("plan").at("moves").as_array().size() == 3);
         moves = reply.at("result").at("moves").as_array();
         follow(1, [&](const json::value& done) {
           keep(done);
           call(&BalanceApplier::stop, {{"id", moves.at(1).at("id")}, {"by", "ada"}},
                [](const auto&) {});
         });
       });
  io.run();
  follow(0, keep);
  follow(2, keep);
  CHECK(migrated == std::vector<std::string>{"a", "b"});
  CHECK(outcomes.at(0).at("result").at("done") == false);
  CHECK(outcomes.at(1) == control::reply_error(1, "no room"));
  CHECK(outcomes.at(2) == control::reply_error(3, "the plan was stopped by ada on n1"));
}

TEST_CASE_METHOD(ApplierFixture, "a_plan_waits_for_a_source_that_falls_silent") {
  silences = 3;
  apply({move_of("b", "n2"), move_of("c", "n2")});
  CHECK(migrated == std::vector<std::string>{"b", "c"});
  CHECK(ids == std::vector(3, ids.at(0)));
  CHECK(mapping::write(applier.shown()).at("moves").at(0).at("state") == "done");
}

TEST_CASE_METHOD(ApplierFixture, "a_plan_ends_at_a_migration_whose_end_stays_unknown") {
  silences = 1000;
  apply({move_of("b", "n2"), move_of("c", "n2")});
  CHECK(migrated == std::vector<std::string>{"b"});
  const auto shown = mapping::write(applier.shown());
  CHECK(shown.at("finished") == true);
  CHECK(shown.at("moves").at(0).at("state") == "unknown");
  CHECK_THAT(serialize(shown.at("moves").at(0)), Catch::Contains("migration show " + ids.at(0)));
  CHECK(shown.at("moves").at(1).at("state") == "skipped");
}

TEST_CASE_METHOD(ApplierFixture, "a_plan_outlasts_a_handler_that_throws") {
  throws = true;
  apply({move_of("a", "n2"), move_of("b", "n2")});
  CHECK(mapping::write(applier.shown()).at("moves").at(0).at("state") == "failed");
  CHECK(mapping::write(applier.shown()).at("finished") == true);
}

}  // namespace wardom::daemon
