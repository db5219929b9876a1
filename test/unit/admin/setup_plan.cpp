// Setup's plan for hosts in each state, how it reports a failure, and how it ends.
#include <boost/json/parse.hpp>
#include <sstream>

#include "libha/admin/setup/conclusion.hpp"
#include "libha/admin/setup/config_text.hpp"
#include "libha/admin/setup/execution.hpp"
#include "setup_support.hpp"

namespace wardom::setup::test {
namespace {

struct Situation {
  Cluster cluster{bare_cluster()};
  Goal goal{.config_text = config_text(cluster, {.volume = kDisk,
                                                 .volume_uuid = kFreshUuid,
                                                 .bmcs = {{"n1", "bmc1"}},
                                                 .bmc_user = "admin",
                                                 .watchdog = kDefaultWatchdog,
                                                 .migration_uri = "qemu+tls://{name}/system"}),
            .given_files = {{kBmcPasswordFile, "secret\n"}},
            .volume = empty_disk(),
            .volume_uuid = kFreshUuid,
            .l_late_ms = 10'000};
  std::vector<FileContents> files{3, {{kDefaultKeyFile, ""}, {kBmcPasswordFile, ""}}};

  [[nodiscard]] Outcome<Plan> plan() const { return make_plan(cluster, goal, files, "fresh\n"); }

  // "format 0; copy 12": each step with the places of its hosts.
  [[nodiscard]] std::string steps() const {
    const auto made = plan();
    if (!made) return made.error().message;
    std::vector<std::string> all;
    for (const auto& step : made.value().steps) {
      all.push_back(step.name + " ");
      for (const auto& call : step.calls) all.back() += std::to_string(call.host);
    }
    return joined(all, "; ");
  }

  [[nodiscard]] std::vector<FileChange> copied() const {
    const auto made = plan();
    for (const auto& step : made.value().steps)
      if (step.name == "copy")
        return boost::json::value_to<std::vector<FileChange>>(step.calls.front().request);
    return {};
  }

  void finish() {
    goal.volume = formatted_disk(kFreshUuid, 3);
    files.assign(3, {{kDefaultKeyFile, "old\n"}, {kBmcPasswordFile, "secret\n"}});
    on_each(cluster, [&](HostFacts& host) {
      host.config = goal.config_text;
      host.encryption_chosen = host.encryption_required = true;
      for (const char* name : {unit::kKeeper, unit::kDaemon, unit::kHealth})
        host.units[name] = {true, true};
    });
  }

  HostFacts& facts_of(std::size_t host) { return cluster.members[host].facts; }
};

}  // namespace

TEST_CASE_METHOD(Situation, "bare_hosts_get_every_step_and_no_reset") {
  on_each(cluster, [](HostFacts& host) {
    host.units[unit::kPacemaker] = {true, true};
    host.corosync = CorosyncState::outdated;
    host.may_sleep = true;
  });
  CHECK(steps() ==
        "format 0; check-volume 012; pacemaker 012; write 0; copy 12; corosync 012; sleep 012; "
        "start 012; wait 012; certificates 0");
  CHECK(plan().value().unmeasured == std::vector<std::string>{"n1", "n2", "n3"});
  const auto changes = copied();
  REQUIRE(changes.size() == 3);
  CHECK(std::pair(changes[1].content, changes[1].mode) == std::pair(std::string("fresh\n"), 0600U));
  CHECK(changes.back().path == kDefaultConfigFile);
  const auto made = plan();
  CHECK_THAT(Execution(cluster, made.value()).plan_text(),
             !Contains("fresh") && !Contains("secret"));
}

TEST_CASE_METHOD(Situation, "a_finished_cluster_gets_no_step") {
  finish();
  CHECK(steps().empty());
  facts_of(1).units[unit::kHealth].enabled = false;
  CHECK(steps() == "check-volume 012; start 1; wait 012");
}

TEST_CASE_METHOD(Situation, "there_is_never_a_second_key") {
  files.back()[kDefaultKeyFile] = "old\n";
  CHECK(copied()[1].content == "old\n");
  files.front()[kDefaultKeyFile] = "another\n";
  goal.overwrite = true;
  CHECK_THAT(steps(), Contains("/etc/wardom/key differs between the hosts"));
  finish();
  for (auto& of_host : files) of_host[kDefaultKeyFile].clear();
  CHECK_THAT(steps(), Contains("none is made"));
}

TEST_CASE_METHOD(Situation,
                 "a_file_that_differs_is_replaced_only_on_request_and_not_under_wardom") {
  files.back()[kBmcPasswordFile] = "other\n";
  CHECK_THAT(steps(), Contains("n3: /etc/wardom/bmc-password differs") && Contains("--overwrite"));
  goal.overwrite = true;
  CHECK_THAT(steps(), Contains("copy 12"));
  facts_of(0).units[unit::kKeeper].active = true;
  CHECK_THAT(steps(),
             Contains("differs, and Wardom runs") && Contains("is empty, but Wardom runs"));
}

TEST_CASE_METHOD(Situation, "corosync_is_not_restarted_under_anything_that_needs_it") {
  facts_of(0).corosync = CorosyncState::outdated;
  CHECK_THAT(steps(), Contains("corosync 0;"));
  SECTION("resources") {
    goal.pacemaker = facts_of(2).has_resources = facts_of(2).units[unit::kPacemaker].active = true;
  }
  SECTION("guests") {
    finish();
    facts_of(2).protects_guests = true;
  }
  SECTION("sbd") { facts_of(2).ring_user = "sbd"; }
  CHECK_THAT(steps(), Contains("setup does not restart it while") && Contains("on n3"));
  facts_of(0).corosync = CorosyncState::stopped;
  CHECK_THAT(steps(), Contains("corosync 0;"));
}

TEST_CASE_METHOD(Situation, "with_pacemaker_wardom_becomes_the_quorum_device_where_it_can") {
  finish();
  goal.pacemaker = true;
  CHECK(steps() == "wait 012; quorum 0");
  on_each(cluster, [](HostFacts& host) {
    host.corosync_conf = corosync_conf::with_device(host.corosync_conf, {}).value();
  });
  CHECK(steps() == "wait 012; quorum 0");
  on_each(cluster, [](HostFacts& host) { host.device_in_force = true; });
  CHECK(steps().empty());
  facts_of(0).corosync_conf = corosync_text(node_text(1), "two_node: 1\n");
  CHECK(steps().empty());
  CHECK_THAT(joined(plan().value().notes), Contains("two_node excludes"));
}

TEST_CASE_METHOD(Situation, "a_failure_says_what_is_done_and_what_is_left") {
  const auto made = plan();
  ScriptedHosts hosts;
  hosts.answer = [](const Call& call) -> Result<boost::json::value> {
    if (call.action == "write" && call.host == 2) return failure("host n3: full\033[2J");
    return reply_of(true);
  };
  Execution execution(cluster, made.value());
  std::ostringstream progress;
  execution.run(hosts, progress, [] { return false; });
  CHECK_FALSE(execution.is_complete());
  CHECK(hosts.calls.back().action == "write");
  CHECK(execution.failure_line() == "step 4 (copy) has failed on n3");
  const auto text = execution.failure_text();
  const auto left = text.find("Left:");
  CHECK_THAT(text.substr(0, left), Contains("host n3: full?") && Contains("wardom.toml (on n2)"));
  CHECK_THAT(text.substr(left), Contains("wardom.toml (on n3)\n  5. Enable and start"));
  CHECK(mapping::write(execution.steps()).at(3).at("state") == "failed");

  Execution interrupted(cluster, made.value());
  interrupted.run(hosts, progress, [] { return true; });
  CHECK(interrupted.failure_line() == "interrupted before step 1 (format)");
  CHECK_THAT(interrupted.failure_text(), Catch::StartsWith("Done: nothing"));
}

TEST_CASE_METHOD(Situation, "an_unmeasured_watchdog_is_the_next_thing_to_do_and_no_failure") {
  const auto conclusion_of = [&](const std::string& check, const std::string& what,
                                 const std::string& id = "") {
    const auto report = boost::json::parse(R"({"checks":[{"check":")" + check +
                                           R"(","findings":[{"severity":"failed","id":")" + id +
                                           R"(","what":")" + what + R"("}]}]})");
    return conclude(cluster, goal, plan().value(), std::vector(3, reply_of(report)));
  };
  const auto unmeasured =
      conclusion_of("watchdog", "has no usable measurement", "watchdog-unmeasured");
  CHECK(unmeasured.passed);
  CHECK_THAT(unmeasured.text(), Contains("RESETS") && Contains("wardomctl host measure-watchdog"));
  CHECK_FALSE(conclusion_of("watchdog", "systemd holds it").passed);
  const auto broken = conclusion_of("hook", "is missing");
  CHECK_FALSE(broken.passed);
  CHECK_THAT(broken.text(), Contains("failed (hook, on n1, n2, n3): is missing"));

  on_each(cluster, [](HostFacts& host) { host.watchdog_measured = true; });
  CHECK_FALSE(conclusion_of("watchdog", "holds no lease", "no-lease").passed);
  goal.config_text = config_text(cluster, {.volume = kDisk});
  CHECK(conclusion_of("watchdog", "holds no lease", "no-lease").passed);
}

TEST_CASE_METHOD(Situation, "only_an_unmeasured_host_is_excused_for_its_watchdog") {
  facts_of(0).watchdog_measured = true;
  const auto passes = [&](std::size_t reporter, const std::string& where, const std::string& id) {
    std::vector reports(3, reply_of(boost::json::parse(R"({"checks":[]})")));
    reports[reporter] = reply_of(boost::json::parse(
        R"({"checks":[{"check":"watchdog","findings":[{"severity":"failed","where":")" + where +
        R"(","id":")" + id + R"("}]}]})"));
    return conclude(cluster, goal, plan().value(), reports).passed;
  };
  CHECK_FALSE(passes(0, kDefaultWatchdog, "watchdog-unmeasured"));
  CHECK_FALSE(passes(2, "n1", "no-lease"));
  CHECK(passes(2, kDefaultWatchdog, "watchdog-unmeasured"));
  CHECK(passes(0, "n3", "no-lease"));
}

TEST_CASE_METHOD(Situation, "a_cluster_that_exists_gets_no_second_volume") {
  files.back()[kDefaultKeyFile] = "old\n";
  SECTION("guests are protected") {
    facts_of(1).protects_guests = true;
    CHECK_THAT(steps(), Contains("never been used, but guests are protected on n2"));
    goal.volume = formatted_disk(kFreshUuid, 0);
  }
  SECTION("hosts outside the ring") {
    cluster.members.pop_back();
    files.erase(files.begin());
  }
  CHECK_THAT(steps(), Contains("never been used") && Contains("wardomctl volume move"));
  // As after `volume format` by hand.
  goal.volume = formatted_disk(kFreshUuid, 0);
  facts_of(0).config = goal.config_text;
  CHECK_THAT(steps(), Catch::StartsWith("check-volume"));
}

TEST_CASE_METHOD(Situation, "sbd_is_not_started_and_nobody_gets_another_quorum_rule") {
  facts_of(1).units[unit::kSbd].enabled = true;
  CHECK_THAT(steps(), Contains("n2: sbd is enabled and would start"));
  facts_of(1).units[unit::kSbd].enabled = false;
  finish();
  goal.pacemaker = true;
  SECTION("sbd is enabled") { facts_of(1).units[unit::kSbd].enabled = true; }
  SECTION("DLM is enabled") { facts_of(1).units[unit::kDlm].enabled = true; }
  SECTION("DLM runs") { facts_of(1).ring_user = "dlm_controld"; }
  CHECK(steps().empty());
  CHECK_THAT(joined(plan().value().notes), Contains("sbd or DLM on n2"));
}

TEST_CASE_METHOD(Situation, "a_host_without_a_certificate_gets_one_while_encryption_is_required") {
  finish();
  SECTION("reinstalled") {
    facts_of(2).encryption_chosen = facts_of(2).encryption_required = false;
  }
  SECTION("started since") { facts_of(2).certificate_fault = true; }
  CHECK(steps() == "wait 012; certificates 0");
  CHECK(plan().value().steps.back().calls.front().request == true);
  facts_of(0).encryption_required = false;
  CHECK(steps().empty());
}

TEST_CASE("the_secrets_of_power_devices_are_copied_too") {
  Config config;
  config.power_devices.emplace_back().secret_files["password"] = "/etc/wardom/pdu";
  CHECK(named_files(config).at("/etc/wardom/pdu") == FileKind::secret);
}

TEST_CASE_METHOD(Situation, "an_interrupted_step_is_neither_failed_nor_left") {
  const auto made = plan();
  ScriptedHosts hosts;
  bool interrupted = false;
  hosts.answer = [&](const Call& call) -> Result<boost::json::value> {
    interrupted = call.action == "write" && call.host == 2;
    return interrupted ? failure("host n3: ssh has ended") : reply_of(true);
  };
  Execution execution(cluster, made.value());
  std::ostringstream progress;
  execution.run(hosts, progress, [&] { return interrupted; });
  CHECK_THAT(execution.failure_text(), Contains("(on n2)\nNot known") &&
                                           Contains("(on n3)\nLeft:\n  5.") && !Contains("failed"));
  CHECK(execution.failure_line() == "interrupted in step 4 (copy)");
  CHECK(mapping::write(execution.steps()).at(3).at("state") == "unknown");
}

TEST_CASE_METHOD(Situation, "a_collector_that_runs_with_older_files_is_restarted") {
  finish();
  const auto older = config_text(cluster, {.volume = kDisk, .health = "off"});
  facts_of(0).units[unit::kHealth].other_config = goal.config_text + "# a comment\n";
  CHECK(steps().empty());
  facts_of(1).units[unit::kHealth].other_config = older;
  facts_of(1).units[unit::kDaemon].other_config = older;
  CHECK(steps() == "check-volume 012; restart 1; wait 012");
  CHECK_THAT(joined(plan().value().notes), Contains("wardomd on n2 runs with an older"));

  goal.overwrite = true;
  on_each(cluster, [](HostFacts& host) {
    host.units[unit::kKeeper] = host.units[unit::kDaemon] = {true, false};
    host.units[unit::kHealth] = {true, true};
  });
  facts_of(0).config = older;
  files.back()[kBmcPasswordFile] = "older\n";
  CHECK(steps() == "check-volume 012; write 0; copy 2; start 012; restart 02; wait 012");
}

TEST_CASE_METHOD(Situation, "the_plan_tells_of_a_hold") {
  finish();
  goal.volume.is_held = true;
  CHECK_THAT(joined(plan().value().notes), Contains("volume resume") && !Contains("stops"));
  facts_of(0).units[unit::kDaemon].active = false;
  CHECK_THAT(joined(plan().value().notes), Contains("on hold") && Contains("stops at the wait"));
}

TEST_CASE_METHOD(Situation, "another_encoding_is_converted_without_overwrite_or_is_noted") {
  facts_of(1).config = as_notepad_saves(goal.config_text);
  facts_of(1).config_mode = 0600;
  CHECK_THAT(joined(plan().value().notes), Contains("n2: /etc/wardom/wardom.toml is converted"));
  CHECK(std::pair(copied().back().content, copied().back().mode) ==
        std::pair(goal.config_text, 0600U));
  goal.config_text = facts_of(1).config;
  finish();
  CHECK(steps().empty());
  CHECK_THAT(joined(plan().value().notes), Contains("`wardomctl config push` converts it"));
}

TEST_CASE_METHOD(Situation, "the_quorum_device_follows_the_answer_on_pacemaker_both_ways") {
  finish();
  goal.pacemaker = true;
  CHECK_THAT(joined(plan().value().notes), Contains("Pacemaker neither runs"));
  CHECK(plan().value().steps.back().calls.front().request == true);
  facts_of(0).units[unit::kPacemaker].enabled = true;
  CHECK_THAT(joined(plan().value().notes), !Contains("Pacemaker"));

  goal.pacemaker = false;
  facts_of(1).corosync_conf = corosync_conf::with_device(facts_of(1).corosync_conf, {}).value();
  CHECK(steps() == "check-volume 012; pacemaker 0; wait 012; check-pacemaker 012; quorum 0");
  facts_of(0).units[unit::kPacemaker].active = true;
  facts_of(2).runs_pacemakerd = true;
  CHECK_THAT(steps(), Contains("n1, n3: Pacemaker runs, so setup does not remove"));
  facts_of(0).units[unit::kPacemaker].active = facts_of(2).runs_pacemakerd = false;
  CHECK(plan().value().steps.back().calls.front().request == false);
  facts_of(2).units[unit::kDlm].enabled = true;
  CHECK_THAT(steps(), !Contains("quorum"));
  CHECK_THAT(joined(plan().value().notes), Contains("stays corosync's quorum device"));
}

TEST_CASE_METHOD(Situation, "the_plan_says_that_the_volume_is_a_new_file") {
  CHECK_THAT(plan().value().steps.front().what, Catch::StartsWith("Format"));
  goal.volume = {};
  CHECK_THAT(plan().value().steps.front().what, Catch::StartsWith("Create and format"));
}

}  // namespace wardom::setup::test
