// The sink `masakari` against Debian's own masakari-api (test/support/masakari_site.py).
#include "report_fixture.hpp"

using namespace wardom;
using namespace wardom::report;

namespace {

struct Site : Receiver {
  explicit Site(const std::filesystem::path& folder)
      : Receiver(folder, DEBIANS_PYTHON, MASAKARI_SITE, {"n1", "n2"}) {}
  ReportSink sink() const {
    ReportSink sink;
    sink.name = "masakari";
    sink.kind = ReportSink::Kind::masakari;
    sink.url = url("/v1");
    sink.user = "admin";
    sink.events = {"host-dead", "host-recovered", "guest-failed", "daemon-lost", "lock-moved"};
    return sink;
  }
};

Report report_of(std::uint8_t number, const char* event, const char* host = "n2") {
  auto report = report::report_of(number);
  report.event = event;
  report.host = host;
  report.guest_id.bytes = {number};
  return report;
}

}  // namespace

TEST_CASE("masakaris_engine_gets_each_event_that_it_knows_once") {
  const Folder folder;
  const Site site(folder.path);
  Ring ring;
  Reporter reporter({site.sink()}, folder.path / "1", ring.hands(1));
  reporter.add(report_of(1, "test"));
  reporter.add(report_of(2, "host-dead"));
  reporter.add(report_of(3, "guest-failed", "n1"));
  reporter.add(report_of(4, "daemon-lost", "n1"));
  reporter.add(report_of(5, "lock-moved"));
  reporter.add(report_of(6, "host-recovered"));
  REQUIRE(eventually([&] { return reporter.views()[0].delivered == 5; }));

  // A decider that came after tells of the same death: Masakari answers 409, and it is delivered.
  Reporter after({site.sink()}, folder.path / "2", ring.hands(2));
  after.add(report_of(7, "host-dead"));
  REQUIRE(eventually([&] { return after.views()[0].delivered == 1; }));
  CHECK(after.views()[0].lost == 0);

  REQUIRE(eventually([&] { return site.requests().size() >= 4; }));
  std::vector<std::string> worked_on;
  for (const auto& request : site.requests())
    worked_on.push_back(json::serialize(request.at("type")) + json::serialize(request.at("host")) +
                        json::serialize(request.at("payload")));
  CHECK(worked_on ==
        std::vector<std::string>{
            R"("COMPUTE_HOST""n2"{"event":"STOPPED","cluster_status":"OFFLINE",)"
            R"("host_status":"NORMAL"})",
            R"("VM""n1"{"event":"LIFECYCLE",)"
            R"("instance_uuid":"03000000-0000-0000-0000-000000000000",)"
            R"("vir_domain_event":"STOPPED_FAILED"})",
            R"("PROCESS""n1"{"event":"STOPPED","process_name":"wardomd"})",
            R"("COMPUTE_HOST""n2"{"event":"STARTED","cluster_status":"ONLINE",)"
            R"("host_status":"NORMAL"})"});
}

TEST_CASE("a_host_that_masakari_does_not_know_is_told_and_holds_no_other_up") {
  const Folder folder;
  const Site site(folder.path);
  Ring ring;
  Reporter reporter({site.sink()}, folder.path / "queue", ring.hands(1));
  reporter.add(report_of(1, "host-dead", "n9"));
  reporter.add(report_of(2, "host-dead"));
  REQUIRE(eventually([&] { return reporter.views()[0].delivered == 1; }, std::chrono::seconds{40}));
  CHECK(reporter.views()[0].lost == 1);
  CHECK(eventually([&] { return site.requests().size() == 1; }));
  const std::lock_guard lock(ring.mutex);
  CHECK(ring.log.find("Host with name n9 could not be found") != std::string::npos);
}
