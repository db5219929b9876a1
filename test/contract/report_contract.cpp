// Reports against a real HTTP server on loopback (test/support/http_sink.py) and real commands.
// Two hosts' reporters are joined by a ring that carries their words in order, by another thread.
#include "report_fixture.hpp"

using namespace wardom;
using namespace wardom::report;

namespace {

struct HttpSink : Receiver {
  explicit HttpSink(const std::filesystem::path& folder) : Receiver(folder, PYTHON, HTTP_SINK) {}
};

ReportSink webhook(const std::string& url, milliseconds timeout = std::chrono::seconds{5}) {
  ReportSink sink;
  sink.name = "pager";
  sink.url = url;
  sink.timeout = timeout;
  return sink;
}

// Nobody listens there: the port was free a moment ago.
constexpr const char* kNobody = "http://127.0.0.1:1/ok";

}  // namespace

TEST_CASE("a_webhook_gets_each_report_once_in_order_and_signed") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  const auto secret = folder.path / "secret";
  std::ofstream(secret) << "a secret of the tests\n";
  std::filesystem::permissions(secret, std::filesystem::perms{0600});
  auto sink = webhook(receiver.url("/ok"));
  sink.secret_file = secret;
  Ring ring;
  Reporter reporter({sink}, folder.path / "queue", ring.hands(1));
  for (std::uint8_t i = 1; i <= 5; ++i) reporter.add(report_of(i));
  reporter.add(report_of(5));  // told by two
  REQUIRE(eventually([&] { return reporter.views()[0].waiting == 0; }));
  const auto requests = receiver.requests();
  REQUIRE(requests.size() == 5);
  for (std::uint8_t i = 1; i <= 5; ++i) {
    const auto& request = requests[i - 1];
    CHECK(request.at("signed").as_bool());
    CHECK(request.at("event").as_string() == "host-dead");
    CHECK(request.at("id").as_string() == to_hex(report_of(i).id));
    CHECK(from_json(json::serialize(request.at("report"))).value() == report_of(i));
  }
}

TEST_CASE("a_sink_that_fails_for_a_while_gets_all_in_the_end") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  Ring ring;
  Reporter reporter({webhook(receiver.url("/busy/2"))}, folder.path / "queue", ring.hands(1));
  reporter.add(report_of(1));
  reporter.add(report_of(2));
  REQUIRE(eventually([&] { return reporter.views()[0].failing.has_value(); }));
  CHECK(reporter.views()[0].waiting == 2);
  REQUIRE(eventually([&] { return reporter.views()[0].waiting == 0; }));
  CHECK(receiver.requests().size() == 4);  // the first one three times
  CHECK(reporter.views()[0].lost == 0);
  CHECK_FALSE(reporter.views()[0].failing);
}

TEST_CASE("routine_reports_leave_room_for_failures") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  Ring ring;
  Reporter reporter({webhook(receiver.url("/busy/1000"))}, folder.path / "queue", ring.hands(1));
  for (std::uint8_t i = 1; i <= kMaxQueuedBeforeRoutine + 5; ++i) {
    auto report = report_of(i);
    report.event = i <= kMaxQueuedBeforeRoutine + 4 ? "migration-done" : "migration-failed";
    reporter.add(report);
  }
  CHECK(reporter.views()[0].waiting == kMaxQueuedBeforeRoutine + 1);
}

TEST_CASE("what_a_hanging_sink_has_not_taken_outlives_the_daemon_and_holds_no_other_up") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  auto other = webhook(receiver.url("/ok"));
  other.name = "other";
  Ring ring;
  {
    Reporter reporter({webhook(receiver.url("/hang"), std::chrono::seconds{1}), other},
                      folder.path / "queue", ring.hands(1));
    reporter.add(report_of(1));
    reporter.add(report_of(2));
    REQUIRE(eventually([&] { return reporter.views()[1].delivered == 2; }, milliseconds{900}));
    REQUIRE(eventually([&] { return reporter.views()[0].failing.has_value(); }));
  }
  Reporter reporter({webhook(receiver.url("/ok")), other}, folder.path / "queue", ring.hands(1));
  REQUIRE(eventually([&] { return reporter.views()[0].delivered == 2; }));
  CHECK(reporter.views()[1].waiting == 0);
  CHECK(std::filesystem::is_empty(folder.path / "queue/other"));
}

TEST_CASE("a_report_that_is_refused_for_good_holds_the_others_up_for_a_while_only") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  Ring ring;
  Reporter reporter({webhook(receiver.url("/refuse"))}, folder.path / "queue", ring.hands(1));
  reporter.add(report_of(1));
  REQUIRE(eventually([&] { return reporter.views()[0].lost == 1; }, std::chrono::seconds{40}));
  CHECK(reporter.views()[0].waiting == 0);
  CHECK(receiver.requests().size() == kRefusalsTaken);
  const std::lock_guard lock(ring.mutex);
  CHECK(ring.log.find("never arrives at pager: HTTP status 400") != std::string::npos);
}

TEST_CASE("a_host_that_cannot_reach_the_sink_has_a_peer_bring_its_reports_once") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  Ring ring;
  Reporter cut({webhook(kNobody)}, folder.path / "1", ring.hands(1));
  Reporter also_cut({webhook(kNobody)}, folder.path / "2", ring.hands(2));
  Reporter reaches({webhook(receiver.url("/ok"))}, folder.path / "3", ring.hands(3));
  ring.join(1, cut);
  ring.join(2, also_cut);
  ring.join(3, reaches);
  const Silence silence{ring};
  for (auto* one : {&cut, &also_cut, &reaches}) one->on_ring({HostId{1}, HostId{2}, HostId{3}});
  for (std::uint8_t i = 1; i <= 3; ++i) cut.add(report_of(i));
  REQUIRE(eventually([&] { return cut.views()[0].delivered == 3; }, milliseconds{2000}));
  CHECK(receiver.requests().size() == 3);
  CHECK(reaches.views()[0].delivered == 0);  // they were not its own
  // An asker that did not hear the answer asks again.
  reaches.on_ask({HostId{1}, HostId{3}, Ticket{7}, "pager", to_json(report_of(2))});
  also_cut.add(report_of(4));
  REQUIRE(eventually([&] { return also_cut.views()[0].delivered == 1; }));
  CHECK(receiver.requests().size() == 4);
}

TEST_CASE("a_command_that_hangs_has_a_peer_bring_its_report") {
  const Folder folder;
  const auto mail = [](const std::string& command) {
    ReportSink sink;
    sink.name = "mail";
    sink.kind = ReportSink::Kind::command;
    sink.timeout = std::chrono::seconds{1};
    sink.command = command;
    return sink;
  };
  const auto letter = folder.path / "letter";
  Ring ring;
  Reporter cut({mail("sleep 1000")}, folder.path / "1", ring.hands(1));
  Reporter reaches({mail("cat > " + letter.native())}, folder.path / "2", ring.hands(2));
  ring.join(1, cut);
  ring.join(2, reaches);
  const Silence silence{ring};
  for (auto* one : {&cut, &reaches}) one->on_ring({HostId{1}, HostId{2}});
  cut.add(report_of(1));
  REQUIRE(eventually([&] { return cut.views()[0].delivered == 1; }));
  CHECK_FALSE(text_of(letter.native()).empty());
}

TEST_CASE("masakari_is_notified_with_a_new_token_where_the_old_one_is_over") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  const auto password = folder.path / "password";
  std::ofstream(password) << "secret\n";
  std::filesystem::permissions(password, std::filesystem::perms{0600});
  auto sink = webhook(receiver.url("/v1"));
  sink.kind = ReportSink::Kind::masakari;
  sink.keystone = receiver.url("/v3");
  sink.user = "masakari";
  sink.password_file = password;
  sink.events = {"host-dead", "guest-failed", "daemon-lost", "lock-moved"};
  Ring ring;
  Reporter reporter({sink}, folder.path / "queue", ring.hands(1));
  auto report = report_of(1);
  report.event = "test";  // leads to no notification
  reporter.add(report);
  reporter.add(report_of(2));
  report = report_of(3);
  report.event = "guest-failed";
  report.guest_id.bytes = {5};
  reporter.add(report);
  report = report_of(4);
  report.event = "daemon-lost";
  reporter.add(report);
  report.event = "lock-moved";
  report.id = report_of(5).id;
  reporter.add(report);
  REQUIRE(eventually([&] { return reporter.views()[0].delivered == 4; }));
  std::vector<std::string> taken;
  for (const auto& request : receiver.requests())
    if (request.at("status").as_int64() == 202)
      taken.push_back(json::serialize(request.at("report").at("notification")));
  const std::string about = R"(,"hostname":"n2","generated_time":"2027-01-15T08:00:00.00)";
  CHECK(taken == std::vector<std::string>{
                     R"({"type":"COMPUTE_HOST")" + about +
                         R"(2Z","payload":{"event":"STOPPED","cluster_status":"OFFLINE",)"
                         R"("host_status":"NORMAL"}})",
                     R"({"type":"VM")" + about +
                         R"(3Z","payload":{"event":"LIFECYCLE","instance_uuid":)"
                         R"("05000000-0000-0000-0000-000000000000",)"
                         R"("vir_domain_event":"STOPPED_FAILED"}})",
                     R"({"type":"PROCESS")" + about +
                         R"(4Z","payload":{"event":"STOPPED","process_name":"wardomd"}})"});
}

namespace {

ReportSink masakari(const std::string& url) {
  auto sink = webhook(url);
  sink.kind = ReportSink::Kind::masakari;
  sink.user = "masakari";
  return sink;
}

Report about(const char* host, const char* event, std::uint8_t number) {
  auto report = report_of(number);
  report.host = host;
  report.event = event;
  return report;
}

}  // namespace

TEST_CASE("a_lost_daemon_does_not_make_masakari_ignore_the_death_of_its_host") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  Ring ring;
  Reporter reporter({masakari(receiver.url("/segment"))}, folder.path / "queue", ring.hands(1));
  reporter.add(about("n2", "daemon-lost", 1));
  reporter.add(about("n2", "daemon-back", 2));
  reporter.add(about("n2", "host-dead", 3));
  REQUIRE(eventually([&] { return reporter.views()[0].waiting == 0; }));
  REQUIRE(receiver.requests().size() == 1);
  CHECK(receiver.requests()[0].at("status").as_int64() == 202);
}

TEST_CASE("a_conflict_at_masakari_is_delivered_only_as_a_duplicate_and_else_stays_named") {
  const Folder folder;
  const HttpSink receiver(folder.path);
  const bool by_peer = GENERATE(false, true);
  const auto sink = masakari(receiver.url("/segment"));
  Ring ring;
  Reporter reporter({by_peer ? masakari(kNobody) : sink}, folder.path / "1", ring.hands(1));
  Reporter peer({sink}, folder.path / "2", ring.hands(2));
  const Silence silence{ring};
  ring.join(1, reporter);
  ring.join(2, peer);
  reporter.on_ring({HostId{1}, HostId{2}});
  reporter.add(about("n1", "guest-failed", 1));
  reporter.add(about("n1", "guest-failed", 2));  // a duplicate
  reporter.add(about("n2", "host-dead", 3));
  reporter.add(about("n2", "host-recovered", 4));  // on maintenance
  reporter.add(about("n3", "host-dead", 5));
  REQUIRE(eventually([&] { return reporter.views()[0].waiting == 0; }));
  const auto view = reporter.views()[0];
  CHECK(view.delivered == 4);
  CHECK(view.lost == 1);
  CHECK(receiver.requests().size() == 5);
  REQUIRE(view.ignored.size() == 1);
  CHECK(view.ignored.at("n2") ==
        "host-recovered: Masakari answers 409: n2 is already under maintenance.");
  reporter.add(about("n1", "test", 6));
  CHECK(eventually([&] { return reporter.views()[0].ignored.empty(); }));
}

TEST_CASE("a_command_gets_the_headline_as_an_argument_and_the_letter_on_standard_input") {
  const Folder folder;
  ReportSink mail;
  mail.name = "mail";
  mail.kind = ReportSink::Kind::command;
  const auto out = (folder.path / "letter").native();
  mail.command = "(echo \"$1 / $2\"; cat) > " + out + ".new && mv " + out + ".new " + out;
  Ring ring;
  Reporter reporter({mail}, folder.path / "queue", ring.hands(1));
  reporter.add(report_of(1));
  REQUIRE(eventually([&] { return reporter.views()[0].delivered == 1; }));
  CHECK(text_of(out).starts_with("Wardom lab: n2: host-dead / host-dead\ndead, by power-off\n\n"));
}

TEST_CASE("a_command_that_hangs_is_ended_with_all_that_it_has_started") {
  const Folder folder;
  ReportSink mail;
  mail.name = "mail";
  mail.kind = ReportSink::Kind::command;
  mail.timeout = std::chrono::seconds{1};
  const auto pid_file = (folder.path / "pid").native();
  mail.command = "sleep 1000 & echo $! > " + pid_file + "; wait";
  Ring ring;
  Reporter reporter({mail}, folder.path / "queue", ring.hands(1));
  reporter.add(report_of(1));
  REQUIRE(eventually([&] { return reporter.views()[0].failing.has_value(); }));
  CHECK(reporter.views()[0].why.starts_with("the command did not end in time"));
  const auto pid = std::stoi(text_of(pid_file));
  CHECK(eventually([&] { return ::kill(pid, 0) != 0; }));
}
