// What a real libvirtd says that this host lacks, and real qcow2 headers and mounts.
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>

#include "libha/core/model/needs.hpp"
#include "libha/features/guests/needs/host_check.hpp"
#include "libha/features/guests/needs/inspection.hpp"
#include "libha/features/guests/needs/libvirt_facts.hpp"
#include "libha/features/guests/needs/path_probe.hpp"
#include "libvirt_host.hpp"

using namespace wardom;
using Words = std::vector<std::string>;

namespace {

constexpr const char* kUuid = "00000000-0000-4000-8000-000000000001";

needs::Site site() {
  needs::Site site;
  site.shared_paths = {"/run/shared"};
  site.timeout = std::chrono::seconds{60};  // libvirtd's first answer probes QEMU
  return site;
}

std::string definition(const std::string& inside, const std::string& uuid = kUuid) {
  return "<domain type='qemu'><name>g</name><uuid>" + uuid +
         "</uuid><memory unit='MiB'>16</memory><os><type arch='x86_64'>hvm</type></os>" + inside +
         "</domain>";
}

Words missing_for(const std::string& devices) {
  GuestEntry entry;
  entry.name = "g";
  entry.xml = definition("<devices>" + devices + "</devices>");
  const auto report = needs::inspect(site(), {entry.xml}).value();
  REQUIRE(report.refusals.empty());
  entry.needs = report.needs;
  return needs::missing_needs(site(), {entry});
}

void define(const std::string& command, const std::string& xml) {
  host::write("/run/thing.xml", xml);
  REQUIRE(host::virsh({command, "/run/thing.xml"}));
}

void create_image(const Words& arguments) {
  Words all{sandbox::find_program("qemu-img"), "create", "-q", "-f", "qcow2"};
  all.insert(all.end(), arguments.begin(), arguments.end());
  REQUIRE(sandbox::run(all));
}

}  // namespace

TEST_CASE("a_namesake_is_in_the_way_and_the_guest_itself_is_not") {
  define("define", definition(""));
  CHECK(missing_for("").empty());
  REQUIRE(host::virsh({"undefine", "g"}));
  define("define", definition("", "00000000-0000-4000-8000-000000000002"));
  CHECK(missing_for("") == Words{std::string("name:") + kUuid});
  REQUIRE(host::virsh({"undefine", "g"}));
}

TEST_CASE("a_secret_counts_once_it_has_a_value") {
  const std::string id = "00000000-0000-4000-8000-00000000000a";
  const auto disk = [](const std::string& how) {
    return "<disk type='network'><source protocol='iscsi' name='i'><auth username='u'>"
           "<secret type='iscsi' " +
           how + "/></auth></source></disk>";
  };
  const auto both = disk("uuid='" + id + "'") + disk("usage='san'");
  const Words lacking{"secret:" + id, "secret:san"};
  CHECK(missing_for(both) == lacking);
  define("secret-define", "<secret><uuid>" + id +
                              "</uuid><usage type='iscsi'><target>san</target></usage></secret>");
  CHECK(missing_for(both) == lacking);
  REQUIRE(host::virsh({"secret-set-value", id, "dGVzdA=="}));
  CHECK(missing_for(both).empty());
}

TEST_CASE("a_volume_counts_in_an_active_pool_that_was_not_refreshed") {
  const auto disk = "<disk type='volume'><source pool='p' volume='late'/></disk>";
  std::filesystem::create_directories("/run/shared/pool");
  define("pool-define",
         "<pool type='dir'><name>p</name><target><path>/run/shared/pool</path></target></pool>");
  REQUIRE(host::virsh({"pool-start", "p"}));
  CHECK(missing_for(disk) == Words{"volume:p/late"});
  host::write("/run/shared/pool/late", "");
  CHECK(missing_for(disk).empty());
  REQUIRE(host::virsh({"pool-destroy", "p"}));
  CHECK(missing_for(disk) == Words{"volume:p/late"});
}

TEST_CASE("an_address_counts_once_the_host_has_it") {
  const auto console = "<graphics type='vnc' listen='192.0.2.11'/>";
  CHECK(missing_for(console) == Words{"address:192.0.2.11"});
  REQUIRE(sandbox::run({sandbox::find_program("ip"), "address", "add", "192.0.2.11", "dev", "lo"}));
  CHECK(missing_for(console).empty());
}

// Compared with QEMU's emulated processor: the same on every machine, without VME and AVX-512.
TEST_CASE("the_whole_cpu_definition_is_compared") {
  const auto lacks = [](const std::string& inside) {
    auto xml = definition("<cpu>" + inside + "</cpu>");
    xml.replace(xml.find("qemu"), 4, "kvm");
    auto cpu = guestxml::read_bindings(xml).value().cpu;
    cpu.accelerator = "qemu";
    return !needs::ask_needs(site(), {{"cpu-definition:x", "g", cpu}}).lacking.empty();
  };
  const std::string fitting = "<model>core2duo</model><feature policy='disable' name='vme'/>";
  CHECK(lacks("<model>Skylake-Server</model>"));
  CHECK_FALSE(lacks(fitting + "<topology sockets='1' cores='1' threads='1'/>"));
  CHECK(lacks(fitting + "<feature policy='require' name='avx512f'/>"));
  CHECK(lacks(fitting + "<feature policy='require' name='no-such-feature'/>"));
  CHECK(lacks("<model>NoSuchModel</model>"));
}

TEST_CASE("backing_and_data_files_are_read_from_what_qemu_img_writes") {
  std::filesystem::create_directories("/run/shared");
  create_image({"-o", "data_file=/run/data", "/run/base", "1M"});
  create_image({"-o", "compat=0.10", "-b", "../base", "-F", "qcow2", "/run/shared/middle"});
  create_image({"-b", "middle", "-F", "qcow2", "/run/shared/top"});
  const auto report = needs::inspect(
      site(), {definition("<devices><disk><driver type='qcow2'/><source file='/run/shared/top'/>"
                          "</disk></devices>")});
  Words refused;
  for (const auto& one : report.value().refusals) refused.push_back(one.id);
  CHECK(refused == Words{"file:/run/shared/../base", "file:/run/data"});
}

// A FUSE mount whose server never answers.
TEST_CASE("a_mount_that_hangs_costs_one_timeout") {
  const int server = ::open("/dev/fuse", O_RDWR | O_CLOEXEC);
  if (server < 0) return sandbox::say_skipped("a mount that hangs: needs /dev/fuse");
  std::filesystem::create_directories("/run/hung");
  const auto options = "fd=" + std::to_string(server) + ",rootmode=40000,user_id=0,group_id=0";
  REQUIRE(::mount("s:/v", "/run/hung", "fuse.glusterfs", 0, options.c_str()) == 0);
  std::filesystem::create_directory_symlink("/run/hung", "/run/link");
  auto hasty = site();
  hasty.timeout = std::chrono::seconds{1};
  CHECK(needs::inspect(hasty, {definition("<devices><disk><source file='/run/link/a'/></disk>"
                                          "</devices>")})
            .value()
            .incomplete);
  const auto patient = site();
  needs::PathProbe probe(patient);
  const auto began = std::chrono::steady_clock::now();
  CHECK(probe.look("/run/hung/b").presence == needs::Presence::no_answer);
  CHECK(probe.look("/run/link/c").mount.is_shared());
  CHECK(probe.look("/run").presence == needs::Presence::present);
  CHECK(std::chrono::steady_clock::now() - began < patient.timeout / 2);
  ::close(server);
}

int main(int argc, char** argv) {
  if (const auto missing = host::missing(); !missing.empty()) {
    sandbox::say_skipped("all tests with a real libvirtd: " + missing);
    return 0;
  }
  return host::in_private_host([&] {
    auto libvirtd = host::start_libvirtd();
    for (int i = 0; i < 600 && !host::virsh({"version"}); ++i) ::usleep(100'000);
    const int result = Catch::Session().run(argc, argv);
    libvirtd.end(SIGKILL);
    return result;
  });
}
