// What an operator may say of a guest's places, and what wardomd foresees.
#include <boost/json.hpp>
#include <catch2/catch.hpp>

#include "libha/features/status/foresight.hpp"
#include "libha/features/guests/guest_rules.hpp"
#include "libha/features/status/metrics.hpp"
#include "libha/features/status/what_if.hpp"
#include "libha/adapters/host/probes/load.hpp"
#include "test/unit/features/status/views_fixture.hpp"

using namespace wardom;
namespace json = boost::json;

namespace {

// Two guests that run on n1, protected; n2 has a label.
struct Guests {
  Guests() {
    config.hosts[1].labels = {"ssd"};
    two.power_on();
    two.run(sim::ms(5000));
    two.protect_all_on(host);
  }
  daemon::StatusContext sight() { return {config, *config.find_host(host.id), *host.loop, {}}; }
  std::string name(std::size_t i) const { return two.domain.guests[i].name; }

  void set(std::size_t i, GuestRules rules) {
    GuestWishes wishes;
    wishes.priority = 7;
    wishes.rules = std::move(rules);
    change(i, core::GuestChange::whole(std::move(wishes)));
    two.run(sim::ms(1000));
  }
  // An operator's word, which stands a moment later.
  void change(std::size_t i, core::GuestChange change) {
    core::OperatorAsk ask;
    ask.from = ask.host = host.id;
    ask.request = Ticket{1ULL << 63 | ++asked};
    ask.wish = core::Wish::set_guest;
    ask.guest = two.domain.guests[i].id;
    ask.change = std::move(change);
    host.tended.insert(ask.request.value);
    two.domain.to_daemon(host, sim::us(10), core::Input{std::move(ask)});
  }

  Config config = daemon::two_hosts();
  daemon::TwoHosts two{2};
  sim::Host& host = *two.domain.hosts[0];
  std::uint64_t asked{0};
};

Result<GuestRules> changed_rules(Guests& g, GuestRules before, const json::object& request) {
  GuestWishes wishes;
  wishes.rules = std::move(before);
  const auto changed = daemon::checked_change(g.sight(), g.name(0), wishes, request);
  if (!changed) return changed.error();
  return changed.value().to.rules;
}

std::string fault(Guests& g, const json::object& request, GuestRules before = {}) {
  const auto rules = changed_rules(g, std::move(before), request);
  return rules ? "" : rules.error().message;
}

}  // namespace

TEST_CASE("rules_change_what_is_named_and_keep_the_rest") {
  Guests g;
  const GuestRules before{{HostId{1}}, {}, {"db"}, {}};
  const auto rules = changed_rules(g, before,
      {{"prefer", json::array{"n2"}}, {"apart", json::array{}}, {"labels", json::array{"ssd"}}});
  REQUIRE(rules.has_value());
  CHECK(rules.value() == GuestRules{{HostId{2}}, {}, {}, {"ssd"}});
  CHECK(changed_rules(g, before, {}).value() == before);
}

TEST_CASE("rules_that_make_no_sense_are_refused_with_the_reason") {
  Guests g;
  const auto name = g.name(0);
  CHECK(fault(g, {{"avoid", json::array{"n7"}}}) ==
        "avoid names n7, and no host of this domain is called so; `wardomctl host list`");
  CHECK(fault(g, {{"apart", json::array{"d b"}}}).find("apart has \"d b\"; give") == 0);
  CHECK(fault(g, {{"apart", "db"}}) == "apart is a list of names");
  CHECK(fault(g, {{"avoid", json::array{"n1"}}, {"prefer", json::array{"n1"}}}) ==
        name + " prefers and avoids n1; take one back");
  CHECK(fault(g, {{"avoid", json::array{"n1", "n2"}}}) ==
        name + " avoids every host of the domain");
  CHECK(fault(g, {{"labels", json::array{"ssd"}}, {"avoid", json::array{"n2"}}}) ==
        name + " wants a host with the label ssd, and by wardom.toml none of n1 has it");
  CHECK(fault(g, {{"labels", json::array{"ssd"}}}, {{HostId{1}}, {}, {}, {}}) ==
        name + " prefers n1, which has no label ssd in wardom.toml");
  json::array many;
  for (int i = 0; i < 17; ++i) many.emplace_back("g" + std::to_string(i));
  CHECK(fault(g, {{"apart", many}}) == "apart has more than 16 names");
}

TEST_CASE("a_group_is_refused_more_guests_than_there_are_hosts") {
  Guests g;
  g.set(1, {{}, {}, {"db"}, {}});
  const json::object db{{"apart", json::array{"db"}}};
  CHECK(fault(g, db).empty());
  g.config.hosts.pop_back();
  CHECK(fault(g, db) == g.name(0) + " would be one of 2 guests of group db, and the domain has 1 "
                                    "hosts to keep them apart on; a soft rule lets them share");
}

TEST_CASE("guests_start_after_others_and_never_in_a_circle") {
  Guests g;
  const auto wishes = [&](std::size_t i, const json::object& request) {
    return daemon::checked_change(g.sight(), g.name(i), {}, request);
  };
  const auto after = [&](std::size_t i) {
    return json::object{{"after", json::array{json::value(g.name(i))}}};
  };
  const auto first = wishes(1, after(0));
  REQUIRE(first.has_value());
  CHECK(first.value().to.after == std::vector{g.two.domain.guests[0].id});
  g.change(1, first.value());
  g.two.run(sim::ms(1000));
  CHECK(wishes(0, after(1)).error().message ==
        "after names " + g.name(1) + ", and they would wait for each other: " + g.name(0) +
            " after " + g.name(1) + " after " + g.name(0));
  CHECK(wishes(0, after(0)).error().message == "after names the guest itself");
  CHECK(wishes(0, {{"after", json::array{"nobody"}}}).error().message ==
        "after names nobody, and no protected guest is called so; `wardomctl guest list`");
}

TEST_CASE("migration_settings_are_recorded_shown_and_reset") {
  Guests g;
  const auto set = [&](const json::object& request) {
    const auto wishes = daemon::checked_change(g.sight(), g.name(0), {}, request);
    REQUIRE(wishes.has_value());
    g.change(0, wishes.value());
    g.two.run(sim::ms(1000));
    const auto shown = mapping::write(daemon::guest_show(g.sight(), {g.name(0)}).value());
    return json::array{shown.at("max_pause_ms"), shown.at("post_copy")};
  };
  CHECK(set({{"max_pause", "300ms"}}) == json::array{300, nullptr});
  CHECK(set({{"post_copy", "off"}}) == json::array{300, false});
  CHECK(set({{"max_pause", "default"}, {"post_copy", "on"}}) == json::array{nullptr, true});
  CHECK(set({{"post_copy", "default"}}) == json::array{nullptr, nullptr});
}

TEST_CASE("pin_is_recorded_shown_and_kept_by_other_changes") {
  Guests g;
  const auto pinned_after = [&](const json::object& request) {
    const auto wishes = daemon::checked_change(g.sight(), g.name(0), {}, request);
    g.change(0, wishes.value());
    g.two.run(sim::ms(1000));
    return daemon::guest_show(g.sight(), {g.name(0)}).value().pinned;
  };
  CHECK(pinned_after({{"pinned", true}}));
  CHECK(pinned_after({{"priority", 5}}));
  CHECK_FALSE(pinned_after({{"pinned", false}}));
  CHECK(daemon::checked_change(g.sight(), g.name(0), {}, {{"pinned", "yes"}}).error().message ==
        "pinned is true or false");
}

TEST_CASE("of_two_changes_at_a_time_both_come_to_stand") {
  Guests g;
  const auto change = [&](const json::object& request) {
    const auto wishes = daemon::checked_change(g.sight(), g.name(0), {}, request);
    REQUIRE(wishes.has_value());
    g.change(0, wishes.value());
  };
  change({{"priority", 7}, {"isolation", "kill"}});
  change({{"avoid", json::array{"n2"}}, {"on_crash", "leave"}, {"after", nullptr}});
  g.two.run(sim::ms(1000));
  const auto now = g.two.domain.hosts[1]->loop->member().guest_called(g.name(0));
  REQUIRE(now.has_value());
  CHECK(now->entry.priority == 7);
  CHECK(now->entry.isolation == IsolationResponse::kill);
  CHECK(now->entry.rules.avoid == std::vector{HostId{2}});
  CHECK(now->entry.on_failure[0] == FailureResponse::leave);
}

TEST_CASE("start_that_fails_before_its_definition_leaves_the_guest_undefined") {
  Guests g;
  auto& domain = g.two.domain;
  auto& target = *domain.hosts[1];
  g.set(1, {{}, {HostId{2}}, {}, {}});  // so that only the other one is started there
  domain.power_off(g.host, false, Duration::zero());
  domain.clock.run(domain.clock.now() + sim::ms(120000),
                   [&] { return target.last_start != Ticket{}; });
  REQUIRE(target.last_start != Ticket{});
  port::ActDone done;
  done.ticket = target.last_start;
  done.guest = domain.guests[0].id;
  done.error = "its current disk image is unknown";
  done.state = GENERATE(port::RunState::absent, port::RunState::shut_off);
  domain.to_daemon(target, sim::us(10), done);
  g.two.run(sim::ms(5));
  CHECK(target.loop->member().all_seen_here().at(done.guest).defined ==
        (done.state == port::RunState::shut_off));
}

TEST_CASE("what_if_tells_each_guests_place_and_why_not_elsewhere") {
  Guests g;
  g.set(1, {{}, {HostId{2}}, {"db"}, {}});
  const auto shown = mapping::write(daemon::guest_show(g.sight(), {g.name(1)}).value());
  CHECK(shown.at("priority") == 7);
  CHECK(shown.at("avoid") == json::array{"n2"});
  CHECK(shown.at("apart") == json::array{"db"});
  CHECK(shown.at("settings") == json::parse(R"({"priority":7,"avoid":["n2"],"apart":["db"]})"));
  const auto foreseen = daemon::what_if(g.sight(), {"n1"});
  REQUIRE(foreseen.has_value());
  const auto guests = mapping::write(foreseen.value()).at("guests").as_array();
  REQUIRE(guests.size() == 2);  // the higher priority first
  CHECK(guests[0].at("name") == json::value(g.name(1)));
  CHECK(guests[0].at("to").is_null());
  CHECK(guests[0].at("why") == "no host qualifies; n2 is to be avoided");
  CHECK(guests[0].at("rejected") ==
        json::array{json::object{{"host", "n2"}, {"why", "is to be avoided"}}});
  CHECK(guests[1].at("from") == "n1");
  CHECK(guests[1].at("to") == "n2");
  CHECK(json::serialize(guests[1].at("why")).find("permille") == std::string::npos);
  CHECK(daemon::what_if(g.sight(), {"n2"}).value().guests.empty());
  CHECK(daemon::what_if(g.sight(), {"n9"}).error().message.find("no host of this domain") == 0);
}

TEST_CASE("status_names_guests_that_would_find_no_place") {
  Guests g;
  daemon::Foresight foresight;
  const auto look = [&] {
    for (int i = 0; i < 2; ++i)
      foresight.look(g.host.loop->member(), g.host.loop->now().at);
    auto sight = g.sight();
    sight.unplaced = foresight.unplaced();
    std::string told;
    const auto status = mapping::write(daemon::status(sight));
    for (const auto& one : status.at("problems").as_array())
      if (one.at("what").as_string().find("would find no place") != std::string::npos)
        told += json::serialize(one);
    return told;
  };
  CHECK(look().empty());
  g.set(1, {{}, {HostId{2}}, {}, {}});
  CHECK(look() == R"({"id":"no-room-after-failure","check":"domain",)"
                  R"("what":"if it died, )" + g.name(1) + R"( would find no place","where":"n1",)"
                  R"("do":"`wardomctl whatif --fail n1` says why",)"
                  R"("hosts":["n1"],"guests":[],"commands":[],"operation":null})");
  g.set(1, {});
  CHECK(look().empty());
}

TEST_CASE("status_and_metrics_tell_how_many_deaths_are_tolerated") {
  Guests g;
  CHECK(!daemon::status(g.sight()).tolerated);
  g.config.placement.policy.tolerate = 1;
  for (const unsigned tolerated : {0U, 1U}) {
    auto sight = g.sight();
    sight.tolerated = tolerated;
    const auto status = mapping::write(daemon::status(sight));
    CHECK(status.at("tolerated").to_number<unsigned>() == tolerated);
    const auto problems = json::serialize(status.at("problems"));
    const bool named = problems.find("tolerates the death of 0 hosts") != std::string::npos;
    CHECK(named == (tolerated == 0));
    CHECK_THAT(daemon::Metrics{}.text(daemon::status(sight)),
               Catch::Contains("\nwardom_host_failures_tolerated " + std::to_string(tolerated)));
  }
}

TEST_CASE("load_is_that_of_the_last_while") {
  daemon::BusyShare share;
  CHECK(share.add(5000, 90'000) == 0);
  CHECK(share.add(5100, 90'100) == 1000);  // a second of peak
  std::uint32_t last = 0;
  for (std::uint64_t i = 2; i < daemon::BusyShare::kKept; ++i)
    last = share.add(5100, 90'000 + 100 * i);
  CHECK(last == 71);  // 1 of 14 seconds
  CHECK(share.add(5100, 90'000 + 100 * daemon::BusyShare::kKept) == 0);
  CHECK(share.add(5000, 90'000 + 100 * daemon::BusyShare::kKept) == 0);  // counted back
}
