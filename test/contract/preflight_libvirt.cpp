// The check before a migration against a real libvirtd and QEMU. The one libvirtd is the source,
// and after the guest's end there also the target.
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#include <chrono>
#include <string>
#include <vector>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/versions.hpp"
#include "libha/features/migration/preflight/guest_look.hpp"
#include "libha/features/migration/preflight/target_look.hpp"
#include "libvirt_host.hpp"

using namespace wardom;
using namespace wardom::preflight;
using Catch::Contains;

namespace {

constexpr std::chrono::seconds kLongTimeout{60};  // libvirtd's first answer probes QEMU
const std::string kUuid = "00000000-0000-4000-8000-000000000001";
sandbox::Process libvirtd;

std::string ids(const std::vector<Finding>& findings) {
  std::string all;
  for (const auto& one : findings) all += (all.empty() ? "" : " ") + one.id;
  return all;
}

std::string definition(const std::string& inside, const std::string& uuid = kUuid) {
  return "<domain type='qemu'><name>g</name><uuid>" + uuid +
         "</uuid><memory unit='MiB'>256</memory><os><type arch='x86_64' machine='pc'>hvm</type>"
         "</os>" +
         inside + "</domain>";
}

void tell_libvirt(const std::string& command, const std::string& xml) {
  host::write("/run/thing.xml", xml);
  REQUIRE(host::virsh({command, "/run/thing.xml"}));
}

struct Guest {
  needs::Site site{{}, "qemu:///system", kLongTimeout};
  GuestQuestion question{{}, "g"};

  Guest() {
    question.guest.bytes = {0, 0, 0, 0, 0, 0, 0x40, 0, 0x80, 0, 0, 0, 0, 0, 0, 1};
    std::filesystem::remove("/run/g.qcow2");
    REQUIRE(sandbox::run(
        {sandbox::find_program("qemu-img"), "create", "-q", "-f", "qcow2", "/run/g.qcow2", "8M"}));
  }
  ~Guest() {
    host::virsh({"destroy", "g"});
    host::virsh({"undefine", "g", "--snapshots-metadata"});
  }
  Guest(const Guest&) = delete;
  Guest& operator=(const Guest&) = delete;

  void start(const std::string& inside = "") {
    tell_libvirt("create", definition(inside));
    question.pid = host::qemu_of("g");
  }
  void start_with_disk() {
    start(
        "<devices><disk type='file'><driver type='qcow2'/><source file='/run/g.qcow2'/>"
        "<target dev='vdb'/></disk></devices>");
  }
  GuestFacts look() const { return look_at_guests(site, {question}).front(); }
  static Findings at_target(const GuestFacts& facts, const std::string& uri = "qemu:///system") {
    return look_at_target({"n2", uri}, {facts}, kLongTimeout).front();
  }
};

}  // namespace

TEST_CASE_METHOD(Guest, "only_a_guest_that_can_go_live_passes") {
  CHECK(ids(look().findings.refusals) == "not-running");
  start();
  const auto facts = look();
  CHECK(ids(facts.findings.refusals).empty());
  CHECK(facts.size.memory_bytes == 256U << 20U);
  CHECK(facts.size.used_bytes < facts.size.memory_bytes / 2);
  CHECK(measure_dirty_rate(site, facts).value_or(facts.size.memory_bytes) < 32U << 20U);
  REQUIRE(host::virsh({"suspend", "g"}));
  // Without a disk, nothing shows that it has run here.
  const libvirt::Connect conn(virConnectOpen("qemu:///system"));
  const bool can_migrate = core::has_capability(libvirt::versions_of(conn.get()),
                                                core::Capability::migrates_inactive_disks);
  CHECK(ids(look().findings.refusals) == (can_migrate ? "" : "paused"));
}

TEST_CASE_METHOD(Guest, "a_local_disk_is_refused_unless_it_is_declared_shared") {
  start_with_disk();
  const auto refusals = look().findings.refusals;
  REQUIRE(ids(refusals) == "local-disk");
  CHECK_THAT(refusals.front().why, Contains("vdb"));
  CHECK_THAT(refusals.front().fix, Contains("--copy-storage"));
  site.shared_paths = {"/run"};
  CHECK(ids(look().findings.refusals).empty());
  CHECK(ids(look().findings.remarks) == "unsafe-disk");
}

TEST_CASE_METHOD(Guest, "block_jobs_and_snapshots_are_refused") {
  site.shared_paths = {"/run"};
  start_with_disk();
  REQUIRE(host::virsh({"blockcopy", "g", "vdb", "/run/copy.qcow2"}));
  CHECK(ids(look().findings.refusals) == "block-job");
  REQUIRE(host::virsh({"blockjob", "g", "vdb", "--abort"}));
  REQUIRE(host::virsh({"snapshot-create-as", "g", "s", "--disk-only"}));
  CHECK(ids(look().findings.refusals) == "snapshots");
}

TEST_CASE_METHOD(Guest, "a_target_is_asked_about_the_running_guest") {
  start();
  auto facts = look();
  CHECK(ids(at_target(facts).refusals) == "runs-there");
  REQUIRE(host::virsh({"destroy", "g"}));
  CHECK(ids(at_target(facts).refusals).empty());

  auto other = facts;
  other.platform.machine = "pc-i440fx-99.0";
  CHECK(ids(at_target(other).refusals) == "platform");
  other = facts;
  other.platform.emulator = "/usr/bin/no-qemu";
  CHECK(ids(at_target(other).refusals) == "platform");
  other = facts;
  other.xml = definition(
      "<devices><interface type='network'><source network='blue'/></interface></devices>");
  CHECK(ids(at_target(other).refusals) == "network");

  tell_libvirt("define", definition("", "00000000-0000-4000-8000-000000000002"));
  CHECK(ids(at_target(facts).refusals) == "name");
}

TEST_CASE_METHOD(Guest, "versions_are_known_only_if_the_host_tells_them") {
  const auto own = ask_versions(site.libvirt_uri, kLongTimeout);
  CHECK(own.libvirt > 0);
  CHECK(own.qemu > 0);
  CHECK(ask_versions("qemu+tcp://127.0.0.1/system", kLongTimeout).qemu == 0);
}

TEST_CASE_METHOD(Guest, "a_cpu_that_the_target_lacks") {
  start();
  auto facts = look();
  REQUIRE(host::virsh({"destroy", "g"}));
  const libvirt::Connect conn(virConnectOpen(site.libvirt_uri.c_str()));
  const libvirt::CText capabilities(
      virConnectGetDomainCapabilities(conn.get(), nullptr, "x86_64", "pc", "qemu", 0));
  REQUIRE(capabilities);
  facts.host_cpu = host_cpu_of(capabilities.get());
  REQUIRE_THAT(facts.host_cpu, Contains("<model"));
  CHECK(ids(at_target(facts).refusals).empty());
  // QEMU does not emulate this feature.
  facts.host_cpu.insert(facts.host_cpu.rfind("</cpu>"),
                        "<feature policy='require' name='avx512f'/>");
  CHECK(ids(at_target(facts).refusals) == "host-cpu");
  const auto named = look_at_target({"n2", site.libvirt_uri, true}, {facts}, kLongTimeout).front();
  CHECK(ids(named.refusals).empty());
  CHECK(ids(named.remarks) == "host-cpu");
}

TEST_CASE_METHOD(Guest, "a_named_target_that_is_slow_to_probe_its_qemu_is_not_refused") {
  start();
  auto facts = look();
  REQUIRE(host::virsh({"destroy", "g"}));
  facts.platform.emulator = "/run/slow-qemu";
  host::write("/run/slow-qemu", "#!/bin/sh\nuntil [ -e /run/go ]; do sleep 0.1; done\nexit 1\n");
  std::filesystem::permissions("/run/slow-qemu", std::filesystem::perms{0755});
  // Under load, even the connection may take longer than this timeout.
  const auto ends_as = [&](bool named, std::vector<Finding> Findings::* list) {
    const auto ask = [&] {
      return look_at_target({"n2", site.libvirt_uri, named}, {facts}, std::chrono::seconds{1});
    };
    return sandbox::eventually([&] { return ids(ask().front().*list) == "target-slow"; },
                               kLongTimeout);
  };
  CHECK(ends_as(true, &Findings::remarks));
  CHECK(ends_as(false, &Findings::refusals));
  host::write("/run/go", "");
}

TEST_CASE_METHOD(Guest, "a_libvirtd_that_does_not_answer") {
  const auto closed = at_target({}, "qemu+tcp://127.0.0.1/system").refusals;
  REQUIRE(ids(closed) == "unreachable");
  CHECK_THAT(closed.front().why, Contains("qemu+tcp://127.0.0.1/system"));
  const auto mistyped = at_target({}, "qemu+tpc://127.0.0.1/system").refusals;
  REQUIRE(ids(mistyped) == "unreachable");
  CHECK_THAT(mistyped.front().why, Contains("qemu+tpc://127.0.0.1/system"));
  CHECK_THAT(mistyped.front().fix, Contains("`migration.uri`"));

  site.timeout = std::chrono::milliseconds{200};
  libvirtd.signal(SIGSTOP);
  std::string refusals;
  for (int i = 0; i < 14; ++i) refusals = ids(look().findings.refusals);
  libvirtd.signal(SIGCONT);
  CHECK(refusals == "source-silent");
  site.timeout = kLongTimeout;
  CHECK(sandbox::eventually([&] { return ids(look().findings.refusals) == "not-running"; },
                            kLongTimeout));
}

int main(int argc, char** argv) {
  if (const auto missing = host::missing(); !missing.empty()) {
    sandbox::say_skipped("all tests with a real libvirtd: " + missing);
    return 0;
  }
  return host::in_private_host([&] {
    libvirtd = host::start_libvirtd();
    sandbox::eventually([] { return host::virsh({"version"}); }, kLongTimeout);
    const int result = Catch::Session().run(argc, argv);
    libvirtd.end(SIGKILL);
    return result;
  });
}
