// One `status` on every host: the exchange of reports, their merge, and the words that it uses.
#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <memory>
#include <string>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/base/third_level.hpp"
#include "libha/features/migration/migration_tls.hpp"
#include "libha/features/problems/catalogue/wording.hpp"
#include "libha/features/status/host_problems.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/problems.hpp"
#include "libha/wire/released_text.hpp"
#include "libha/wire/ring_messages.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/status/reporting_hosts.hpp"

namespace wardom::daemon {
namespace {

using Catch::Contains;

wire::HostReport report_with(const std::string& what) {
  wire::HostReport report;
  report.problems.push_back({what, "n1", "do"});
  return report;
}

}  // namespace

TEST_CASE("both_hosts_tell_the_same_problems_once_and_by_name") {
  Reporting r;
  const auto n2 = core::about(r.id(1));
  const auto unreachable = [&](int seconds, const char* error) {
    return core::Problem{"bmc-unreachable"_problem,
                         n2,
                         {{"seconds", seconds},
                          {"error", error},
                          {"advice", core::Phrase{"check this host's BMC"}}}};
  };
  const auto phrased = [](core::ProblemId id, core::Subjects about, const char* what,
                          const char* remedy) {
    return core::Problem{
        id, std::move(about), {{"what", core::Phrase{what}}, {"remedy", core::Phrase{remedy}}}};
  };
  r.local[0] = {unreachable(12, "timeout"),
                phrased("guest-definition"_problem, core::about_guest("g1"), "is odd here",
                        "look on this host")};
  r.local[1] = {unreachable(11, "refused"),
                phrased("keeper-trouble"_problem, n2, "this host's disk is full",
                        "run `wardomctl x host 2`")};
  r.run(2);
  CHECK(r.shown(0) == r.shown(1));
  const auto all = r.shown(1);
  CHECK_THAT(all, Contains("12 s: timeout") && !Contains("refused") && Contains("n2's BMC"));
  CHECK_THAT(all,
             Contains("is odd on n1") && Contains("look on n1") && Contains("`wardomctl x n2`"));
  CHECK(all.find("n2's disk is full") < all.find("is odd"));
  CHECK_THAT(boost::json::serialize(mapping::write(host_show(r.sight(0), {"n2"}).value().problems)),
             Contains("disk is full") && !Contains("is odd"));
  r.local[0].clear();
  r.run(1);
  CHECK_THAT(r.shown(1), !Contains("is odd"));
}

TEST_CASE("each_health_problem_of_a_host_is_shown_on_the_others") {
  Reporting r;
  const auto n2 = core::about(r.id(1));
  r.local[0] = {{"host-unhealthy"_problem, n2, {{"why", "the room is warm"}}, true}};
  r.local[1] = {
      {"health-collector-trouble"_problem, n2, {{"what", "the history is damaged"}}, true}};
  r.run(2);
  CHECK_THAT(r.shown(0, "notes"), Contains("room is warm") && Contains("history is damaged"));
}

TEST_CASE("migration_in_clear_is_a_note_and_no_obstacle") {
  Reporting r;
  CHECK(r.shown(0, "migration_tls") == "null");
  r.config.migration = Config::Migration{};
  r.run(2);
  CHECK_THAT(r.shown(0, "notes"), Contains("travels in clear") && Contains("tls-setup"));
  CHECK_THAT(r.shown(0), !Contains("migrat"));
  CHECK_FALSE(tls_obstacle(r.sight(0), r.id(1)));
}

TEST_CASE("certificates_of_either_host_are_an_obstacle_and_a_problem_on_both") {
  constexpr std::int64_t kDay = 24 * 3600;
  Reporting r;
  r.config.migration = Config::Migration{};
  const auto now = seconds_now(r.sight(0));
  for (auto& one : r.tls)
    one.own = {1, wire::TlsCertificates{"", now - kDay, now + 31 * kDay, {7}, {7}}};
  auto& changed = *r.tls[1].own.certificates;
  const auto obstacle = [&](const char* words) {
    r.run(2);
    for (std::size_t i = 0; i < 2; ++i) {
      CHECK_THAT(tls_obstacle(r.sight(i), r.id(1 - i)).value().what, Contains(words));
      CHECK_THAT(r.shown(i), Contains(words) && Contains("tls-setup"));
    }
  };
  r.run(2);
  CHECK_THAT(r.shown(0) + r.shown(0, "notes"), !Contains("migrat"));
  changed.not_after = now + 29 * kDay;
  r.run(2);
  CHECK_THAT(r.shown(0), Contains("certificates expire at"));
  CHECK_FALSE(tls_obstacle(r.sight(0), r.id(1)));
  changed.issuers = {8};
  obstacle("of another CA");
  changed.not_before = now + kDay;
  obstacle("not valid before");
  changed.not_after = now;
  obstacle("of n2 cannot be used: a certificate expired");
  changed = {"ca-cert.pem is missing"};
  obstacle("is missing");
}

TEST_CASE("a_host_without_a_record_sends_nothing_in_clear_before_it_has_heard_a_peer") {
  Reporting r;
  r.config.cluster.key_file = "/nonexistent/key";
  MigrationTls host(r.config, *r.config.find_host(r.id(0)), "/nonexistent",
                    {[](const auto&) {}, [](const auto&) {}, {}});
  const auto turn = [&] {
    host.after_turn(r.loop(0).member(), r.overviews[0]->reports(), r.loop(0).now().at);
  };
  turn();
  CHECK_FALSE(host.state().known);
  r.run(2);
  turn();
  CHECK_FALSE(host.encrypts()());
  for (const auto& [epoch, encrypts] : {std::pair{3U, true}, {2U, true}, {4U, false}}) {
    wire::HostReport report;
    report.tls.epoch = epoch;
    host.on_report(report);
    CHECK(host.encrypts()() == encrypts);
  }
}

TEST_CASE("a_quiet_domain_sends_no_reports") {
  Reporting r;
  r.local[0] = {{"libvirt-silent"_problem, core::about(r.id(0))}};
  r.run(3);
  const auto before = r.messages;
  CHECK(before >= 2);
  r.run(60);
  CHECK(r.messages == before);
}

TEST_CASE("a_guests_state_is_the_same_on_both_hosts_but_agents_get_the_recorded_one") {
  Reporting r;
  const auto guest = r.loop(0).member().guests().at(0);
  auto seen = *r.loop(0).member().seen_here(guest.entry.guest);
  seen.running = core::Running::paused;
  r.tell(0, core::Input{seen});
  r.run(1);
  CHECK(r.shown(0, "guests") == r.shown(1, "guests"));
  const auto other = r.sight(1);
  CHECK(guest_show(other, {guest.entry.name}).value().state == api::GuestState::paused);
  CHECK(guest_here(other, {guest.entry.name}).state == api::GuestState::running);
  auto switched = r.loop(1).member().guest_called(guest.entry.name).value();
  switched.entry.hand_over = HandOver{other.self.id, {}, false, PostCopy::committed};
  CHECK(guest_state(other, switched) == api::GuestState::migrating);
}

TEST_CASE("a_missing_report_is_named_once_and_asked_for") {
  Reporting r;
  r.local[1] = {{"libvirt-silent"_problem, core::about(r.id(1))}};
  r.run(2);
  CHECK(r.shown(0, "unreported") == "[]");
  r.ring(0, {r.id(0)});
  CHECK(r.shown(0, "unreported") == R"(["n2"])");
  CHECK_THAT(r.shown(0), !Contains("libvirt-silent") && !Contains("no report"));
  CHECK_THAT(r.shown(0, "notes"), Contains("no report"));
  r.run(6);
  CHECK_THAT(r.shown(0), Contains("no report") && Contains("systemctl start corosync"));
  r.ring(0, {r.id(0), r.id(1)});  // n2 has noticed no change of the ring
  r.run(3);
  CHECK_THAT(r.shown(0), Contains("libvirt-silent") && !Contains("no report"));
}

TEST_CASE("the_report_of_a_silent_host_is_dropped_before_the_ring_notices") {
  Reporting r;
  r.run(2);
  const auto now = r.loop(0).now().at;
  const auto& member = r.loop(0).member();
  CHECK(r.overviews[0]->reports().report_of(member, r.id(1), now) != nullptr);
  CHECK(r.overviews[0]->reports().report_of(member, r.id(1), now + std::chrono::seconds{1}) ==
        nullptr);
}

TEST_CASE("reports_are_paced_by_change_by_time_and_by_their_echo") {
  using std::chrono::seconds;
  HostReports reports(HostId{1}, 9);
  const auto offer = [&](const char* what, int at, bool echo = true) {
    const auto sent = reports.offer(report_with(what), seconds{30}, Instant{seconds{at}});
    if (sent && echo) reports.on_report(*sent);
    return sent.has_value();
  };
  CHECK_FALSE(offer("down for 1 s", 0));
  reports.on_ring({{HostId{1}}, {}, {}});
  CHECK(offer("down for 1 s", 1));
  CHECK_FALSE(offer("gone", 1));
  CHECK_FALSE(offer("down for 2.5 s", 2));
  CHECK(offer("down for 31 s", 31));
  reports.on_ring({{HostId{1}, HostId{2}}, {}, {}});
  CHECK(offer("down for 31 s", 32));
  CHECK(offer("gone", 33, false));
  CHECK_FALSE(offer("back", 42));
  CHECK(offer("back", 43));
  reports.on_report({HostId{2}, 5, 2});
  reports.on_report({HostId{2}, 5, 1});
  CHECK(reports.of(HostId{2})->sequence == 2);
  reports.on_ring({{HostId{1}, HostId{2}}, {HostId{2}}, {}});
  CHECK(reports.of(HostId{2}) == nullptr);
}

TEST_CASE("the_largest_report_fits_one_ring_message_and_counts_what_it_leaves_out") {
  const wire::Key key(std::array<std::uint8_t, wire::kKeyBytes>{7});
  std::string long_text = "x";
  for (int i = 0; i < 2000; ++i) long_text += "ä";
  auto report = report_with(long_text);
  report.problems.resize(1000, {std::string(100, 'w'), "n1", "do"});
  const auto level = GENERATE(kSecondLevel, kThirdLevel, kFourthLevel);
  report.with_ids = level >= kThirdLevel;
  report.with_commands = level >= kFourthLevel;
  if (report.with_commands) report.unprotected.resize(10000, "u");
  if (report.with_ids)
    for (auto& problem : report.problems) {
      problem.severity = wire::ProblemSeverity::critical;
      problem.id = "host-dead";
      problem.hosts = problem.guests = {"a", "b"};
      problem.commands = {{"wardomctl arm", "n1"}};
    }
  report.guests.resize(5000, {GuestId{}, Generation{3}, wire::RunState::hung});
  report.observations.resize(5000, {HostId{2}, wire::Sign::no_report});
  wire::fit(report);
  CHECK(report.omitted == 1000 - report.problems.size());
  CHECK(input::is_utf8(report.problems.at(0).what));
  const auto sealed = wire::encode_ring_message(key, report, level);
  CHECK(sealed.size() <= port::kMaxRingMessageBytes);
  CHECK(std::get<wire::HostReport>(wire::decode_ring_message(key, sealed).value()) == report);
  CHECK(wire::first_level_of(report) == level);
  report.guests.emplace_back();
  CHECK_FALSE(wire::decode_ring_message(key, wire::encode_ring_message(key, report, level)));
}

TEST_CASE("texts_name_hosts_and_leave_names_and_commands_alone") {
  CHECK(catalogue::naming_hosts("this host's log, here; from here. Not there, /a/here, `x here`",
                                "n2",
                                "n1") == "n2's log, on n1; from n1. Not there, /a/here, `x here`");
  CHECK(catalogue::without_durations("n2 at 10.0.0.7 for 3.5 s, 400ms, 5 starts") ==
        "n2 at 10.0.0.7 for # s, #ms, 5 starts");
  CHECK(catalogue::reworded("dead: a stored verdict names its incarnation") ==
        "dead: its last boot is proved to be over");
}

TEST_CASE("a_dead_host_is_to_be_powered_on_only_while_it_is_off") {
  using core::Power;
  const auto remedy = [](Proof proof, Power power, bool runs) {
    return in_words(core::Problem{dead_host_problem(proof, power, runs)}).remedy;
  };
  CHECK_THAT(remedy(Proof::power_off, Power::off, false), Contains("power it on"));
  CHECK_THAT(remedy(Proof::lease_expired, Power::on, false), Contains("its console"));
  CHECK_THAT(remedy(Proof::lease_expired, Power::unknown, false), !Contains("power"));
  CHECK_THAT(remedy(Proof::operator_word, Power::on, true), Contains("reboot it"));
  CHECK_THAT(remedy(Proof::released, Power::on, true), Contains("state volume"));
}

TEST_CASE("without_the_volume_nobody_is_told_that_there_are_no_guests") {
  const auto config = two_hosts();
  TwoHosts two(0);
  two.power_on();
  two.run(sim::ms(5000));
  auto& host = *two.domain.hosts[0];
  const StatusContext sight{config, *config.find_host(host.id), *host.loop, {}};
  CHECK(guest_list(sight).value().empty());
  two.domain.to_daemon(host, sim::us(10), port::VolumeLost{"the keeper is gone"});
  two.run(sim::ms(1));
  CHECK_THAT(guest_list(sight).error().message, Contains("guests are not known"));
  CHECK_THAT(guest_show(sight, {"g1"}).error().message, Contains("guests are not known"));
}

TEST_CASE("the_keeper_is_to_be_started_only_when_it_does_not_run") {
  Reporting r;
  r.tell(0, port::VolumeLost{"cannot reach wardom-keeper at /k", VolumeFault::no_keeper});
  CHECK_THAT(r.shown(0), Contains("`systemctl start wardom-keeper` on n1"));
  r.tell(0, port::VolumeLost{"/dev/san: No such device",
                             wire::fault_of_refusal("no volume yet: /dev/san")});
  CHECK_THAT(r.shown(0), Contains("wardom-keeper runs") && !Contains("start wardom-keeper"));
  const auto told = mapping::write(status(r.sight(0)));
  CHECK(told.at("volume_read") == false);
  CHECK(told.at("profile").at("t_f_s").is_null());
}

}  // namespace wardom::daemon
