// The table of commands: its names, what each socket accepts, and where a request ends up.
#include <algorithm>
#include <string>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "test/unit/features/api_fixture.hpp"

namespace wardom::daemon {

TEST_CASE("released_commands_are_in_the_table_once") {
  for (const std::string_view name : {"arm",
                                      "disarm",
                                      "guard",
                                      "guest-check",
                                      "guest-here",
                                      "guest-list",
                                      "guest-migrate",
                                      "guest-protect",
                                      "guest-set",
                                      "guest-show",
                                      "guest-start",
                                      "guest-stop",
                                      "guest-unprotect",
                                      "host-confirm-dead",
                                      "host-fence",
                                      "host-here",
                                      "host-list",
                                      "host-maintenance",
                                      "host-show",
                                      "host-trust-bmc",
                                      "key-give-up",
                                      "key-rotate",
                                      "key-status",
                                      "may-start",
                                      "pacemaker-alert",
                                      "quorum-look",
                                      "quorum-try",
                                      "quorum-write",
                                      "report-list",
                                      "report-test",
                                      "status",
                                      "timeline",
                                      "timeline-list",
                                      "whatif",
                                      "why"}) {
    CAPTURE(std::string(name));
    CHECK(std::ranges::count(commands(), name, &Command::name) == 1);
  }
}

TEST_CASE_METHOD(ApiFixture, "unknown_command_is_a_usage_error") {
  const auto answer = ask({{"do", "guest-clone"}});
  CHECK(answer.at("exit") == kUsage);
  CHECK(answer.at("error") == "unknown request \"guest-clone\"; is wardomctl of another release?");
  CHECK(ask({{"do", 7}}).at("exit") == kUsage);
  CHECK(ask({}).at("exit") == kUsage);
}

TEST_CASE_METHOD(ApiFixture, "errors_have_ids") {
  CHECK(ask({{"do", "guest-clone"}}).at("id") == "unknown-request");
  CHECK(ask({{"do", "guest-show"}, {"guest", "g7"}}).at("id") == "no-such-guest");
  for (const auto* name : {"host-show", "host-clear"})
    CHECK(api::error_in(ask({{"do", name}, {"host", "n7"}})).id == ErrorId::no_such_host);
}

TEST_CASE("error_with_an_id_of_a_later_release_is_read_without_it") {
  const auto failed = api::error_in(boost::json::parse(R"({"exit":3,"error":"no","id":"new"})"));
  CHECK(failed.exit == kRefused);
  CHECK(failed.error == "no");
  CHECK(failed.id == ErrorId::none);
}

TEST_CASE_METHOD(ApiFixture, "request_with_a_wrong_value_is_refused_by_its_key") {
  const auto refuses = [&](const std::string& key, const char* request) {
    const auto failed = api::error_in(ask(boost::json::parse(request).as_object()));
    CHECK(failed.exit == kUsage);
    CHECK(failed.id == ErrorId::bad_request);
    CHECK_THAT(failed.error, Catch::Contains('"' + key + '"'));
  };
  refuses("for_ms", R"({"do":"disarm","for_ms":0})");
  refuses("for_ms", R"({"do":"disarm","for_ms":86400001})");
  refuses("for_ms", R"({"do":"domain-shutdown"})");
  refuses("for_ms", R"({"do":"outage-hold","for_ms":-1})");
  refuses("split", R"({"do":"host-fence","host":"n2","patience_ms":1})");
  refuses("patience_ms", R"({"do":"host-fence","host":"n2","split":"off","patience_ms":55001})");
  refuses("force", R"({"do":"host-power","host":"n2","change":"off","force":"yes"})");
  refuses("change", R"({"do":"host-maintenance","change":"of"})");
  refuses("host", R"({"do":"host-maintenance","change":"on","host":2})");
  refuses("prepared", R"({"do":"key-rotate","prepared":1})");
  refuses("shutdown_ms", R"({"do":"guest-stop","guest":"g1","shutdown_ms":3600001})");
  CHECK(submitted.empty());
}

TEST_CASE_METHOD(ApiFixture, "released_words_reach_the_core") {
  const auto asked = [&](const char* request) {
    REQUIRE(ask(boost::json::parse(request).as_object()).is_null());
    const auto command = std::get<core::OperatorAsk>(submitted.back());
    return std::tuple(command.wish, command.host.value, command.time.count());
  };
  using enum core::Wish;
  CHECK(asked(R"({"do":"disarm","for_ms":null})") == std::tuple(disarm, 0, 0));
  CHECK(asked(R"({"do":"domain-shutdown","for_ms":9})") == std::tuple(shut_down, 0, 9));
  CHECK(asked(R"({"do":"host-maintenance","change":"return"})") == std::tuple(bring_home, 1, 0));
  CHECK(asked(R"({"do":"host-fence","host":"n2","split":"wait","patience_ms":55000})") ==
        std::tuple(fence_unless_split, 2, 55000));
}

TEST_CASE_METHOD(ApiFixture, "alert_socket_accepts_only_alerts") {
  for (const auto& command : commands()) {
    const std::string name(command.name);
    CAPTURE(name);
    const auto answer = ask({{"do", name}, {"kind", "node"}, {"node", "n2"}}, Socket::alerts);
    if (name == "pacemaker-alert")
      CHECK(answer.at("ok") == true);
    else
      CHECK(answer.at("error") == "only alerts of Pacemaker are taken here");
  }
  CHECK(heard == 1);
  CHECK(submitted.empty());
}

TEST_CASE_METHOD(ApiFixture, "other_hosts_may_ask_only_what_the_table_allows") {
  for (const auto& command : commands()) {
    if (command.relayed) continue;
    const std::string name(command.name);
    CHECK(ask({{"do", name}}, Socket::relay).at("error") ==
          boost::json::value("\"" + name + "\" is not taken from other hosts"));
  }
  CHECK(submitted.empty());
  CHECK(ask({{"do", "guest-find"}}, Socket::relay).at("result").as_array().empty());
}

TEST_CASE_METHOD(ApiFixture, "views_answer_at_once") {
  CHECK(ask({{"do", "status"}}).at("result").at("hosts").as_array().size() == 2);
  CHECK(ask({{"do", "why"}, {"about", "n2"}}).at("result").at("about") == "n2");
  CHECK(ask({{"do", "host-show"}, {"host", "n2"}}).at("result").at("state") == "alive");
  CHECK(ask({{"do", "host-show"}, {"host", "n7"}}).at("exit") == kFailed);
  CHECK(ask({{"do", "report-list"}}).at("result").at("sinks").as_array().empty());
  CHECK(submitted.empty());
}

TEST_CASE_METHOD(ApiFixture, "action_is_answered_when_the_core_replies") {
  CHECK(ask({{"do", "host-trust-bmc"}, {"host", "n2"}, {"by", "root"}}).is_null());
  REQUIRE(submitted.size() == 1);
  const auto command = std::get<core::OperatorAsk>(submitted[0]);
  CHECK(command.wish == core::Wish::trust_bmc);
  CHECK(command.host == HostId{2});
  CHECK(command.by == "root on n1");
  to_core.on_reply({command.request, false, kRefused, "host 2 is not distrusted"});
  CHECK(last_answer.at("exit") == kRefused);
  CHECK(last_answer.at("error") == "n2 is not distrusted");
}

namespace {

struct ProtectFixture : ApiFixture {
  // Defines g1 with a disk of its own, and returns its XML.
  std::string define(GuestId guest) {
    const auto image = storage.nfs + "/a.qcow2";
    needs_test::Storage::write(image, needs_test::overlay_of(""));
    auto xml = samples::guest(needs_test::disk(image));
    xml.replace(xml.find("kvm"), 3, "test");
    xml.replace(xml.find("x86_64"), 6, "i686");
    xml.replace(xml.find(samples::kUuid), to_uuid(guest).size(), to_uuid(guest));
    run_until([&] { return libvirt_up; });
    hypervisor.define(Ticket{1}, guest, xml);
    run_until([&] { return !acts.empty(); });
    REQUIRE(acts[0].error == "");
    return xml;
  }
  void protect() {
    submitted.clear();
    ask({{"do", "guest-protect"}, {"guest", "g1"}});
    run_until([&] { return !submitted.empty() || !last_answer.is_null(); });
  }
  // Of a protect that the core accepts.
  std::string warning_of_protect() {
    protect();
    CAPTURE(last_answer);
    REQUIRE(submitted.size() == 1);
    to_core.on_reply({std::get<core::Protect>(submitted[0]).request, true, 0, ""});
    const auto* warning = last_answer.at("result").as_object().if_contains("warning");
    return warning != nullptr ? std::string(warning->as_string()) : "";
  }
};

}  // namespace

TEST_CASE_METHOD(ProtectFixture, "protect_warns_if_the_record_has_another_definition") {
  hosts.emplace(1);
  hosts->power_on();
  hosts->run(sim::ms(5000));
  define(hosts->domain.guests[0].id);
  CHECK(warning_of_protect() == "");
  hosts->protect_all_on(*hosts->domain.hosts[0]);  // with the simulator's XML
  CHECK_THAT(warning_of_protect(), Catch::Contains("its recorded needs stay"));
}

TEST_CASE_METHOD(ProtectFixture, "protect_reaches_the_core_only_without_a_disk_conflict") {
  const GuestId guest{*parse_bits(samples::kUuid)};
  const auto xml = define(guest);
  SECTION("its disk is its own") {
    protect();
    CAPTURE(last_answer);
    REQUIRE(submitted.size() == 1);
    CHECK(std::get<core::Protect>(submitted[0]).entry.guest == guest);
  }
  SECTION("a protected guest has the same disk") {
    auto other = *guestdisks::disks_of(xml);
    other.guest.bytes[0] ^= 1U;
    other.name = "g2";
    needs_test::Storage::write(disk_list_path(), guestdisks::encode_disk_list({&other, 1}));
    protect();
    CHECK(submitted.empty());
    CHECK(last_answer.at("exit") == kRefused);
    CHECK_THAT(std::string(last_answer.at("error").as_string()),
               Catch::Contains("a disk of protected guest g2"));
  }
  SECTION("it is protected already, and another guest only reads its disk") {
    const auto own = *guestdisks::disks_of(xml);
    auto reader = own;
    reader.guest.bytes[0] ^= 1U;
    for (auto& disk : reader.disks) disk.access = guestdisks::Access::views;
    needs_test::Storage::write(disk_list_path(),
                               guestdisks::encode_disk_list(std::vector{own, reader}));
    protect();
    CAPTURE(last_answer);
    CHECK(submitted.size() == 1);
  }
}

}  // namespace wardom::daemon
