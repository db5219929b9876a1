// The restart of a hung libvirtd, on a /proc, status files and a systemctl of the test's. The real
// libvirtd: test/lab/test_scenarios_libvirt_restart.py.
#include <catch2/catch.hpp>
#include <chrono>
#include <filesystem>
#include <string>
#include <utility>

#include "libha/features/health/remedies/libvirt_jobs.hpp"
#include "libha/features/health/remedies/libvirt_remedy.hpp"
#include "libha/features/health/remedies/restart_policy.hpp"
#include "libha/features/health/remedies/stuck_threads.hpp"
#include "test/support/remedy_fixture.hpp"

namespace wardom::health {
namespace {

using namespace std::chrono_literals;
using Catch::Contains;

std::string status_xml(const std::string& inside, const std::string& disk = {}) {
  return "<domstatus state='running' reason='booted' pid='200'>" + inside +
         "<domain><name>g1</name><devices><disk>" + disk + "</disk></devices></domain></domstatus>";
}

// Each unit is a file of its properties. A kill changes them until the next start.
constexpr const char* kSystemctl = R"sh(#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  show) if [ -e "$3" ] && [ ! -e killed ]; then cat "$3"; else echo MainPID=0; fi ;;
  *) echo "$*" >>calls
     if [ -e "refuse-$1" ]; then echo "Access denied" >&2; exit 1; fi
     if [ "$1" = kill ]; then touch killed; else rm killed; fi ;;
esac
)sh";

struct HungHost {
  HungHost() {
    put_file(folder.path / "systemctl", kSystemctl);
    std::filesystem::permissions(folder.path / "systemctl", std::filesystem::perms::owner_all);
    unit("libvirtd", "");
    process(100, 'S');
    process(200, 'S');
    put_file(folder.path / "qemu/g1.xml", status_xml("<blockjobs active='no'/>"));
    policy.mode = core::HealthMode::act;
    context.guidance = Guidance{.libvirt_silent = true};
  }

  void unit(const std::string& daemon, const std::string& more) const {
    put_file(folder.path / (daemon + ".service"),
             "MainPID=100\nActiveState=active\nKillMode=process\n" + more);
  }
  void process(int pid, char state) const {
    const auto id = std::to_string(pid);
    put_file(folder.path / "proc" / id / "stat",
             id + " (x) " + state + " 1 1 1 0 0 0 0 0 0 0 0 0 0 0 20 0 1 0 77 0 0\n");
    put_file(folder.path / "proc" / id / "task" / id / "status",
             std::string("State:\t") + state + "\nvoluntary_ctxt_switches:\t5\n");
  }
  LibvirtRemedy remedy() const {
    return {policy,
            folder.path / "restarts.json",
            {folder.path / "systemctl", folder.path / "qemu", folder.path / "proc", 1ms}};
  }
  // With a wardom-health that has just started. Returns the troubles.
  std::string hang() {
    auto fresh = remedy();
    context.step(fresh, 1s);
    context.step(fresh, 60s);
    return lines_of(context.troubles);
  }
  std::string calls() const { return report::text_of(folder.path / "calls"); }

  Folder folder;
  Config::Health policy;
  TestContext context;
};

}  // namespace

TEST_CASE("silence_is_timed_for_one_process") {
  SilenceTimer timer;
  CHECK(timer.observe(7, Instant{10s}) == 0s);
  CHECK(timer.observe(7, Instant{40s}) == 30s);
  CHECK(timer.observe(8, Instant{50s}) == 0s);
  timer.reset();
  CHECK(timer.observe(8, Instant{90s}) == 0s);
}

TEST_CASE("restarts_count_for_a_day_on_either_side_of_the_clock") {
  constexpr auto kDay = whole_ms(24h);
  CHECK(recent_restarts({{kDay}, {kDay + 1}, {3 * kDay - 1}, {3 * kDay}}, {2 * kDay}) ==
        std::vector<WallTime>{{kDay + 1}, {3 * kDay - 1}});
}

TEST_CASE("a_restart_needs_act_arming_no_bar_and_one_to_spare") {
  using core::HealthMode;
  CHECK_FALSE(objection_to_restart({.mode = HealthMode::act, .restarts = 2}));
  CHECK(objection_to_restart({.mode = HealthMode::advise}).value().note);
  CHECK(objection_to_restart({.mode = HealthMode::act, .armed = false}).value().note);
  CHECK_FALSE(objection_to_restart({.mode = HealthMode::act, .barred = "x"}).value().note);
  CHECK_FALSE(objection_to_restart({.mode = HealthMode::act, .restarts = 3}).value().note);
}

TEST_CASE("a_status_file_tells_the_job") {
  const auto job = [](const std::string& xml) { return guest_status_of(xml).value().job; };
  CHECK(job(status_xml("<blockjobs active='no'/>")).empty());
  CHECK(job(status_xml("<job type='none' async='start'/>")).empty());
  CHECK(job(status_xml("<job type='none' async='migration out'/>")) == "migrates away");
  CHECK(job(status_xml("<job type='none' async='migration in'/>")) == "arrives by migration");
  for (const std::string name : {"save", "dump", "snapshot", "backup", "of a later libvirt"})
    CHECK(job(status_xml("<job async='" + name + "'/>")) == "has the job \"" + name + "\"");
  CHECK(job(status_xml("<blockjobs active='yes'/>")) == "has a block job");
  CHECK(job(status_xml("<blockjobs active='no'><blockjob/></blockjobs>")) == "has a block job");
  CHECK(job(status_xml("", "<mirror/>")) == "has a block job");
  CHECK_THAT(
      job("<domstatus reason='post-copy failed'><domain><name>g</name></domain></domstatus>"),
      Contains("post-copy"));
  CHECK_FALSE(guest_status_of(status_xml("").substr(0, 90)));
  CHECK_FALSE(guest_status_of("<domain><name>g1</name></domain>"));
}

TEST_CASE("a_thread_that_is_busy_with_io_is_not_stuck") {
  CHECK(has_stuck_thread({{"1", "5"}, {"2", "9"}}, {{"2", "9"}}));
  CHECK_FALSE(has_stuck_thread({{"1", "5"}, {"2", "9"}}, {{"1", "6"}, {"3", "9"}}));
}

TEST_CASE_METHOD(HungHost, "libvirtd_is_restarted_after_an_unbroken_silence") {
  auto watch = remedy();
  const auto silent = context.guidance;
  for (const auto& between : {std::optional(Guidance{}), std::optional<Guidance>()}) {
    context.guidance = silent;
    context.step(watch, 1s);
    context.step(watch, 59s);
    context.guidance = between;
    context.step(watch, 1s);
  }
  context.guidance = silent;
  context.step(watch, 1s);
  CHECK(calls().empty());
  context.step(watch, 60s);
  context.step(watch, 1s);
  CHECK(calls() ==
        "kill --kill-who=main --signal=SIGKILL libvirtd.service\n"
        "start --no-block libvirtd.service\n");
  CHECK_THAT(lines_of(context.actions), Contains("restarted libvirtd") && Contains("restart 1 of"));
  CHECK(context.troubles.empty());
}

TEST_CASE_METHOD(HungHost, "virtqemud_is_restarted_where_it_runs") {
  unit("virtqemud", "");
  hang();
  CHECK_THAT(calls(), Contains("virtqemud.service") && !Contains("libvirtd"));
}

TEST_CASE_METHOD(HungHost, "three_restarts_a_day_are_counted_across_restarts_of_wardom_health") {
  for (int i = 0; i < 3; ++i) CHECK(hang().empty());
  CHECK_THAT(hang(), Contains("problem: ") && Contains("3 times within a day"));
  CHECK(context.actions.size() == 3);
  context.clock = context.clock + 24h;
  CHECK(hang().empty());
  CHECK(context.actions.size() == 4);
}

TEST_CASE_METHOD(HungHost, "libvirtd_is_not_restarted_and_the_reason_is_told") {
  const auto refused = [&](const std::string& why) {
    CHECK_THAT(hang(), Contains(why));
    CHECK(calls().empty());
  };
  SECTION("advise") {
    policy.mode = core::HealthMode::advise;
    refused("note: libvirtd does not answer, and would be restarted");
  }
  SECTION("disarmed") {
    context.guidance->armed = false;
    refused("Wardom is disarmed");
  }
  SECTION("a migration of Wardom's") {
    context.guidance->restart_barred = "g7 migrates";
    refused("is not restarted while g7 migrates");
  }
  SECTION("a foreign migration") {
    put_file(folder.path / "qemu/g1.xml", status_xml("<job async='migration in'/>"));
    refused("g1 arrives by migration");
  }
  SECTION("a damaged status") {
    put_file(folder.path / "qemu/g2.xml", "<domstatus");
    refused("g2.xml is no status");
  }
  SECTION("no status folder") {
    std::filesystem::remove_all(folder.path / "qemu");
    refused("cannot be read");
  }
  SECTION("KillMode") {
    unit("libvirtd", "KillMode=control-group\n");
    refused("KillMode=control-group");
  }
  SECTION("a unit that would shut the guests down") {
    unit("libvirtd", "RequiredBy=other.service libvirt-guests.service\n");
    refused("would stop libvirt-guests.service");
  }
  SECTION("somebody stops it") {
    unit("libvirtd", "ActiveState=deactivating\n");
    refused("deactivating");
  }
  SECTION("somebody has stopped it") {
    std::filesystem::remove(folder.path / "libvirtd.service");
    refused("runs neither");
  }
  SECTION("no systemd") {
    std::filesystem::remove(folder.path / "systemctl");
    refused("`systemctl show` fails");
  }
  SECTION("storage") {
    process(100, 'D');
    refused("it hangs in the kernel");
  }
  SECTION("a child on storage") {
    put_file(folder.path / "proc/100/task/100/children", "300 ");
    process(300, 'D');
    refused("its child process 300 hangs");
  }
  SECTION("a QEMU on storage") {
    process(200, 'D');
    refused("the QEMU of g1 hangs");
  }
  SECTION("a stopped QEMU") {
    process(200, 'T');
    refused("the QEMU of g1 is stopped");
  }
  SECTION("a debugger") {
    process(100, 't');
    refused("debugger");
  }
  SECTION("a damaged count") {
    put_file(folder.path / "restarts.json", "{\"restarts_ms\": [1, ");
    refused("3 times");
  }
  SECTION("no place for the count") {
    put_file(folder.path / "restarts.json.new/in the way", "");
    refused("cannot be counted");
  }
}

TEST_CASE_METHOD(HungHost, "a_stopped_libvirtd_waits_for_no_qemu") {
  process(100, 'T');
  process(200, 'D');
  CHECK(hang().empty());
  CHECK(context.actions.size() == 1);
}

TEST_CASE_METHOD(HungHost, "a_restart_that_systemd_refuses_is_told") {
  put_file(folder.path / "refuse-kill", "");
  CHECK_THAT(hang(),
             Contains("problem: the restart of libvirtd has failed") && Contains("Access denied"));
  CHECK_THAT(calls(), !Contains("start"));
}

}  // namespace wardom::health
