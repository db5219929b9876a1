// What wardomd makes of requests, refusals and notes.
#include "libha/features/audit/audit_entries.hpp"

#include <boost/json.hpp>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/control/control_server.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/features/access/redaction.hpp"
#include "libha/features/audit/audit_changes.hpp"
#include "libha/features/audit/audit_naming.hpp"

namespace wardom::daemon {

TEST_CASE("audit_records_only_the_values_of_known_fields") {
  const control::Caller caller{1001, "operator1", control::Role::operator_};
  const auto entry = request_entry(caller, {{"do", "guest-start"},
                                            {"guest", "g1"},
                                            {"xml", "<graphics passwd='secret'/>"},
                                            {"waive", boost::json::array{"a", "b"}},
                                            {"patience_ms", 5},
                                            {"by", "admin1 as operator1"}})
                         .value();
  CHECK(entry.user == "operator1");
  CHECK(entry.subject == "g1");
  CHECK(entry.detail == "xml waive=a,b");
  CHECK(request_entry({}, {{"do", "arm"}, {"by", "admin1 as root"}})->user == "admin1");

  CHECK(result_entry(entry, control::reply_with(1)).result == audit::Outcome::ok);
  CHECK(result_entry(entry, control::reply_error(kFailed, "no")).result == audit::Outcome::failed);
  const auto refused = result_entry(entry, control::reply_error(kRefused, "unsafe"));
  CHECK(refused.kind == audit::Kind::refusal);
  CHECK(refused.error == "unsafe");
}

TEST_CASE("audit_takes_the_subject_from_the_field_that_the_command_uses") {
  const auto subject = [](const char* command) {
    return request_entry({}, {{"do", command}, {"guest", "g"}, {"host", "h"}, {"about", "a"}})
        ->subject;
  };
  CHECK(subject("migration-cancel") == "a");
  CHECK(subject("host-confirm-dead") == "h");
  CHECK(subject("host-maintenance") == "h");
  CHECK(subject("migration-request") == "g");
  CHECK(subject("guest-set") == "g");
  CHECK(subject("disarm").empty());
}

TEST_CASE("audit_names_this_host_where_a_command_without_a_host_acts_on_it") {
  const auto subject = [](const boost::json::object& request) {
    return request_entry({}, request, "n1")->subject;
  };
  CHECK(subject({{"do", "host-maintenance"}}) == "n1");
  CHECK(subject({{"do", "host-maintenance"}, {"host", ""}}) == "n1");
  CHECK(subject({{"do", "host-maintenance"}, {"host", "n2"}}) == "n2");
  CHECK(subject({{"do", "host-confirm-dead"}}).empty());
}

TEST_CASE("no_field_hides_an_argument_from_audit_or_poses_as_one") {
  boost::json::object request{{"do", "guest-migrate"}, {"guest", "g1"}};
  const auto detail = [&] {
    request["to"] = "n2";
    request["copy_storage"] = true;
    return without_secrets(audit::cleaned(request_entry({}, request).value()).detail);
  };
  SECTION("many fields, and long names") {
    for (std::size_t size = 200; size < 240; ++size) request[std::string(size, 'x')] = nullptr;
    CHECK(detail() == "to=n2 copy_storage=true +40 others");
  }
  SECTION("names that read as arguments") {
    for (const char* name : {"labels", "argument:x", "to=n3"}) request[name] = 1;
    CHECK(detail() == "to=n2 copy_storage=true +3 others");
  }
  SECTION("values that do") {
    request["mode"] = "argument:x\nto=n3";
    request["waive"] = boost::json::array{"argument:secret"};
    CHECK(detail().starts_with("to=n2 copy_storage=true mode=argument%3Ax%0Ato%3Dn3 waive="));
    CHECK(detail().find("secret") == std::string::npos);
  }
  SECTION("long values") {
    for (const char* name : {"mode", "bandwidth_mib", "timeout_ms", "detach", "balance", "id"})
      request[name] = std::string(5000, ' ');
    request["waive"] = "a";
    CHECK(detail().starts_with("to=n2 copy_storage=true mode=%20"));
    CHECK(detail().ends_with("... waive=a"));
  }
}

TEST_CASE("audit_does_not_count_a_failure_with_those_of_another_user_or_action") {
  std::vector<audit::Entry> entries;
  AuditChanges changes(
      [&](audit::Entry entry, const audit::RequestLink&) { entries.push_back(std::move(entry)); });
  const auto fail = [&](const char* user, const char* action, std::string subject) {
    changes.begin({.user = user, .action = action, .subject = std::move(subject)})(
        control::reply_error(kFailed, "no"));
  };
  for (int guest = 0; guest < 1000; ++guest)
    fail("operator1", "guest-power-on", std::to_string(guest));
  CHECK(entries.size() == 2 * (audit::kMaxRefusalSubjects + audit::kRefusalBurst));
  entries.clear();
  fail("root", "host-confirm-dead", "n2");
  fail("operator2", "guest-power-on", "g1");
  fail("operator1", "guest-power-off", "g1");
  CHECK(entries.size() == 6);
  changes.flush();
  REQUIRE(entries.size() == 7);
  CHECK(entries.back().user == "operator1");
  CHECK(entries.back().count == 1000 - audit::kMaxRefusalSubjects - audit::kRefusalBurst);
}

TEST_CASE("audit_leaves_out_a_dry_run_but_no_change_that_calls_itself_one") {
  CHECK_FALSE(request_entry({}, {{"do", "migration-request"}, {"dry_run", true}}));
  CHECK(request_entry({}, {{"do", "migration-request"}, {"dry_run", false}}));
  CHECK(request_entry({}, {{"do", "disarm"}, {"dry_run", true}}));
}

TEST_CASE("audit_leaves_out_only_the_steps_of_a_tls_setup_that_records_itself") {
  boost::json::object step{{"do", "migration-tls-forward"}, {"step", "install"}};
  CHECK(request_entry({}, step));
  step["audited"] = true;
  CHECK_FALSE(request_entry({}, step));
  CHECK(request_entry({1003, "admin1", control::Role::admin}, step));
  CHECK(request_entry({}, {{"do", "disarm"}, {"audited", true}}));
}

TEST_CASE("audit_says_that_a_key_rotation_has_only_begun") {
  const auto request = request_entry({}, {{"do", "key-rotate"}, {"prepared", false}}).value();
  CHECK(result_entry(request, control::reply_with(1))
            .detail.starts_with("prepared=false (it has begun"));
  CHECK(result_entry(request, control::reply_error(kFailed, "no")).detail == "prepared=false");
}

TEST_CASE("an_assignment_waits_a_while_for_its_guests_name") {
  std::optional<std::string> name;
  std::vector<std::string> recorded;
  AuditNaming naming(
      [&](const GuestId&) { return name; },
      [&](const audit::Entry& entry) { recorded.push_back(entry.action + " " + entry.subject); });
  const GuestId guest{};
  const AuditNaming::Time start{};
  naming.add({.action = "assigned"}, guest, start);
  naming.release(start + std::chrono::seconds{1});
  REQUIRE(recorded.empty());
  SECTION("it comes") {
    name = "g1";
    naming.release(start + std::chrono::seconds{2});
    naming.release(start + kGuestNameTimeout);
    CHECK(recorded == std::vector<std::string>{"assigned g1"});
  }
  SECTION("it never comes") {
    naming.release(start + kGuestNameTimeout);
    CHECK(recorded == std::vector{"assigned " + to_uuid(guest)});
  }
  SECTION("a later entry does not overtake it") {
    name = "g1";
    naming.add({.action = "running"}, guest, start);
    CHECK(recorded == std::vector<std::string>{"assigned g1", "running g1"});
  }
}

TEST_CASE("audit_counts_a_change_that_is_refused_again_and_again") {
  std::vector<audit::Entry> entries;
  AuditChanges changes(
      [&](audit::Entry entry, const audit::RequestLink&) { entries.push_back(std::move(entry)); });
  const auto request = request_entry({}, {{"do", "host-fence"}, {"host", "n2"}}).value();
  for (int i = 0; i < 1000; ++i) changes.begin(request)(control::reply_error(kRefused, "unsafe"));
  changes.flush();
  std::uint64_t refused = 0;
  for (const auto& entry : entries)
    if (entry.result == audit::Outcome::refused) refused += entry.count;
  CHECK(refused == 1000);
  CHECK(entries.size() == 2 * audit::kRefusalBurst + 1);

  entries.clear();
  changes.begin(request)(control::reply_with(1));
  CHECK(entries.size() == 2);
  const auto unanswered = changes.begin(request);
  changes.every_second();
  changes.every_second();
  CHECK(entries.size() == 3);
  unanswered(control::reply_error(kRefused, "unsafe"));
  CHECK(entries.size() == 4);
}

TEST_CASE("audit_gives_made_up_commands_one_name") {
  control::Refusal refusal;
  refusal.request["do"] = "disarm";
  CHECK(refusal_entry(refusal).action == "disarm");
  refusal.request["do"] = "made-up";
  CHECK(refusal_entry(refusal).action == "request");
}

TEST_CASE("audit_takes_notes_of_changes_and_not_of_observations") {
  const auto action = [](const char* source, core::Step step, core::Event event) {
    core::Note note;
    note.source = source;
    note.step = step;
    note.event = event;
    const auto entry = note_entry(note);
    return entry ? entry->action : "";
  };
  using core::Event;
  using core::Step;
  CHECK(action("decider", Step::verdict, Event::host_dead) == "verdict");
  CHECK(action("power", Step::power_off, Event::none) == "power-off");
  CHECK(action("health", Step::none, Event::health_action) == "health-action");
  CHECK(action("key", Step::none, Event::none) == "key-change");
  CHECK(action("power", Step::power, Event::none).empty());
  CHECK(action("beats", Step::none, Event::link_lost).empty());
}

}  // namespace wardom::daemon
