// What an administrator can do with virsh to a guest, against a real libvirtd and QEMU: the
// adapter reports an XML from which the guest restarts on the disks it really used, or names the
// difference. And what libvirt would delete or cut short if the adapter took no care.
#define CATCH_CONFIG_RUNNER
#include <sys/fsuid.h>

#include <catch2/catch.hpp>
#include <ctime>
#include <set>
#include <thread>

#include "libha/adapters/libvirt/definition_reader.hpp"
#include "libha/adapters/libvirt/guest_calls.hpp"
#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/adapters/libvirt/xml_facts.hpp"
#include "libha/base/proc/process.hpp"
#include "libvirt_daemon_double.hpp"
#include "libvirt_host.hpp"
#include "libvirt_suite.hpp"

using namespace contract;
using Catch::Contains;
using libvirt::LibvirtHypervisor;
using port::RunState;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

namespace {

sandbox::Process libvirtd;

const std::string kTpm = "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>";
// mov dx,0x505; mov al,1; out dx,al: the pvpanic device.
const std::string kPanic = std::string("\xba\x05\x05\xb0\x01\xee", 6) + host::kIdle;

std::string text_of(const std::string& path) { return proc::read_file(path).value_or(""); }

// Runs a shell line in which `virsh` is the test host's; returns what it printed.
std::string sh(const std::string& line) {
  fs::remove("/run/sh.log");
  const bool ok = sandbox::run(
      {"/bin/sh", "-ec", "export LIBVIRT_DEFAULT_URI=qemu:///system; cd /run/images; " + line},
      "/run/sh.log");
  auto printed = text_of("/run/sh.log");
  INFO(line << "\n" << printed);
  REQUIRE(ok);
  return printed;
}

std::string source(const std::string& image) { return "<source file='/run/images/" + image + "'"; }

std::string disk(const std::string& image, const std::string& target = "vda") {
  return "<disk type='file' device='disk'><driver name='qemu' type='qcow2'/>" + source(image) +
         "/><target dev='" + target + "' bus='virtio'/></disk>";
}

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct Site {
  DaemonDouble daemon{"/run/wardom/wardomd.sock",
                      [](auto&) { return std::string("{\"ok\":true}\n"); }};
  libvirt::HypervisorOptions options;
  std::unique_ptr<Recorder> record;
  std::unique_ptr<LibvirtHypervisor> hypervisor;
  GuestId id{*parse_bits("4dea22b3-1d52-d8f3-2516-000000000077")};
  const std::string tpm_state = "/var/lib/libvirt/swtpm/" + to_uuid(id) + "/tpm2/tpm2-00.permall";
  std::uint64_t ticket{0};

  Site() {
    fs::create_directories("/run/images");
    sh("qemu-img create -q -f qcow2 g.qcow2 8M; qemu-img create -q -f qcow2 data.qcow2 8M");
    options.last_runs_dir = "/run/images/last-runs";
    options.snapshot_archive = "/run/images/archive";
    options.definition_archive = "/run/images/definitions";
    connect();
  }
  ~Site() {
    hypervisor.reset();
    for (const char* name : {"g", "renamed", "clone"}) {
      host::virsh({"destroy", name});
      host::virsh({"undefine", name, "--managed-save", "--snapshots-metadata",
                   "--checkpoints-metadata", "--nvram", "--tpm"});
    }
    host::virsh({"pool-destroy", "images"});
    fs::remove_all("/run/images");
    fs::remove_all("/var/lib/libvirt/swtpm/" + to_uuid(id));
  }
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  // Also as a restart of wardomd.
  void connect() {
    hypervisor.reset();
    record = std::make_unique<Recorder>();
    hypervisor = std::make_unique<LibvirtHypervisor>(options, record->events());
    REQUIRE(record->up().has_value());
  }

  // Also in g.xml.
  std::string xml(const std::string& devices = disk("g.qcow2"),
                  const std::string& more = "") const {
    auto text = "<domain type='qemu'><name>g</name><uuid>" + to_uuid(id) +
                "</uuid><memory unit='MiB'>16</memory><os><type arch='x86_64' machine='pc'>hvm"
                "</type></os><features><acpi/></features>" +
                more + "<devices>" + devices + "<memballoon model='none'/></devices></domain>";
    host::write("/run/images/g.xml", text);
    return text;
  }

  template <class... Arguments>
  port::ActDone call(void (LibvirtHypervisor::*order)(Ticket, GuestId, Arguments...),
                     std::type_identity_t<Arguments>... arguments) {
    (*hypervisor.*order)(Ticket{++ticket}, id, std::move(arguments)...);
    return answer(*record, ticket);
  }
  static void require_ok(const port::ActDone& done) {
    INFO(done.error);
    REQUIRE(done.ok);
  }
  void mark() { require_ok(call(&LibvirtHypervisor::mark, Generation{1})); }
  void run(const std::string& text) {
    require_ok(call(&LibvirtHypervisor::start, text));
    mark();
    described();
  }
  void remove() {
    require_ok(call(&LibvirtHypervisor::kill));
    require_ok(call(&LibvirtHypervisor::undefine));
  }

  std::string described() {
    hypervisor->describe(Ticket{++ticket}, to_uuid(id));
    return answer(*record, ticket).xml;
  }
  // What the adapter has reported by itself.
  std::string reported(const std::string& part, const std::string& without = "\n\n\n") {
    const auto defined = record->defined(
        id, [&](const auto& one) { return has(one.xml, part) && !has(one.xml, without); });
    INFO(part);
    REQUIRE(defined.has_value());
    return defined->xml;
  }
  std::string findings() {
    described();
    std::string text;
    for (const auto& [guest, list] : hypervisor->findings())
      for (const auto& finding : list) text += finding.what + "\n";
    return text;
  }
  // As a recovery does; returns the top images that the guest runs on then.
  std::string restart(const std::string& recorded) {
    remove();
    run(recorded);
    return sh("virsh domblklist g");
  }
};

constexpr const char* kSnapshot = "virsh snapshot-create-as g s1 --disk-only --no-metadata";

}  // namespace

TEST_CASE_METHOD(Site, "external_snapshot_is_recorded") {
  const std::string how = GENERATE("virsh create g.xml", "virsh define g.xml; virsh start g",
                                   "virsh define g.xml; virsh start g; virsh undefine g");
  INFO(how);
  xml();
  sh(how);
  mark();
  described();
  sh(kSnapshot);
  const auto recorded = reported(source("g.s1"));
  CHECK(findings().empty());
  CHECK_THAT(restart(recorded), Contains("g.s1"));
}

TEST_CASE_METHOD(Site, "snapshot_during_a_reading_is_seen_whole_or_not_at_all") {
  xml();
  sh("virsh define g.xml; virsh start g");
  virConnectPtr conn = virConnectOpen("qemu:///system");
  REQUIRE(conn != nullptr);
  std::set<std::string> readings;
  std::string differences;
  {
    const std::jthread reading([&](const std::stop_token& stop) {
      libvirt::DefinitionReader reader("");
      while (!stop.stop_requested()) {
        readings.insert(reader.read(conn, id).now.xml);
        for (const auto& [guest, list] : reader.findings()) differences += list.front().what + "\n";
      }
    });
    sh("for n in $(seq 12); do virsh snapshot-create-as g s$n --disk-only --no-metadata; done");
  }
  virConnectClose(conn);
  CHECK(readings.size() > 1);
  CHECK(differences.empty());
}

TEST_CASE_METHOD(Site, "block_copy_is_recorded_at_its_pivot") {
  const bool transient = GENERATE(true, false);
  run(xml());
  if (transient) sh("virsh undefine g");
  sh("virsh blockcopy g vda /run/images/copy.qcow2 --transient-job --wait");
  CHECK_THAT(described(), Contains(source("g.qcow2")) && !Contains("copy.qcow2"));
  sh("virsh blockjob g vda --pivot");
  CHECK_THAT(restart(reported(source("copy.qcow2"))), Contains("copy.qcow2"));
}

TEST_CASE_METHOD(Site, "block_commit_and_pull_leave_no_stale_chain") {
  run(xml());
  sh(std::string(kSnapshot) + "; virsh snapshot-create-as g s2 --disk-only --no-metadata");
  reported(source("g.s2"));
  // libvirt updates the definition only while its chain is the running one.
  const bool older_xml = GENERATE(false, true);
  sh("virsh dumpxml g --inactive > two.xml");
  SECTION("of the middle") {
    sh("virsh blockcommit g vda --top /run/images/g.s1 --wait; rm g.s1");
    if (older_xml) sh("virsh define two.xml");
    reported(source("g.s2"), "g.s1");
    CHECK_THAT(restart(described()), Contains("g.s2"));
  }
  SECTION("of the top") {
    sh("virsh blockcommit g vda --active --pivot --wait; rm g.s1 g.s2");
    if (older_xml) sh("virsh define two.xml");
    CHECK_THAT(restart(described()), Contains("g.qcow2"));
  }
  SECTION("pull") {
    sh("virsh blockpull g vda --wait; rm g.s1 g.qcow2");
    if (older_xml) sh("virsh define two.xml");
    reported(source("g.s2"), "g.qcow2");
    CHECK_THAT(restart(described()), Contains("g.s2"));
  }
}

TEST_CASE_METHOD(Site, "older_xml_over_a_running_guest_is_named_and_not_followed") {
  run(xml());
  sh(std::string(kSnapshot) + "; virsh define g.xml");
  CHECK_THAT(findings(), Contains("disk vda is /run/images/g.s1, but libvirt's definition has "
                                  "/run/images/g.qcow2"));
  CHECK(hypervisor->take_unmarked().contains(id));
  hypervisor->restore_mark(id, Generation{1});
  CHECK(libvirt::mark_of(described(), id) == libvirt::Mark::own);

  SECTION("also after a crash that wardomd did not see") {
    hypervisor.reset();
    sh("virsh destroy g");
    connect();
    CHECK_THAT(findings(), Contains("disk vda"));
    CHECK_THAT(restart(described()), Contains("g.s1"));
    CHECK(findings().empty());
  }
  SECTION("also when a person undefines it in between") {
    sh("virsh destroy g; virsh undefine g");
    REQUIRE(record->defined(id, [](const auto& one) { return one.xml.empty(); }).has_value());
    sh("virsh define g.xml");
    CHECK_THAT(described(), Contains(source("g.s1")));
  }
  SECTION("not after Wardom has removed or replaced the definition") {
    const bool removed = GENERATE(true, false);
    sh("virsh destroy g");
    if (removed) remove();
    if (removed)
      sh("virsh define g.xml");
    else
      require_ok(call(&LibvirtHypervisor::define, xml()));
    CHECK_THAT(described(), !Contains("g.s1"));
  }
  SECTION("until the disk is changed while the guest is off") {
    xml(disk("data.qcow2"));
    sh("virsh destroy g; virsh define g.xml");
    CHECK_THAT(described(), Contains(source("data.qcow2")) && !Contains("g.s1"));
    CHECK(findings().empty());
  }
  SECTION("nor when that image is spelled otherwise while the guest is off") {
    auto ended = disk("g.qcow2");
    xml(GENERATE_COPY(ended.substr(0, ended.size() - 7) + "<backingStore/></disk>",
                      disk("g.qcow2", "vdb")));
    sh("virsh destroy g; virsh define g.xml");
    CHECK_THAT(restart(described()), Contains("g.s1") && !Contains("g.qcow2"));
  }
  SECTION("under another target") {
    xml(disk("g.qcow2", "vdb"));
    sh("virsh define g.xml");
    CHECK_THAT(findings(), Contains("as disk vdb, but that image belongs"));
    CHECK_THAT(restart(described()), Contains("g.s1") && !Contains("vdb"));
  }
}

TEST_CASE_METHOD(Site, "unseen_change_to_a_backing_image_starts_nothing_until_a_person_has") {
  run(xml());
  sh(kSnapshot);
  reported(source("g.s1"));
  hypervisor.reset();
  sh(GENERATE("virsh define g.xml", "virsh blockcommit g vda --active --pivot --wait"));
  sh("virsh destroy g");
  connect();
  CHECK_THAT(findings(), Contains("last ran on /run/images/g.s1") && Contains("on neither"));
  const auto done = call(&LibvirtHypervisor::start, described());
  CHECK_FALSE(done.ok);
  CHECK_THAT(done.error, Contains("not known which is current"));
  sh("virsh start g");
  CHECK(findings().empty());
  CHECK_THAT(described(), Contains(source("g.qcow2")) && !Contains("g.s1") && !Contains("<!--"));
}

TEST_CASE_METHOD(Site, "autostart_ends_with_protection_and_is_named_when_it_returns") {
  xml();
  sh("virsh define g.xml; virsh autostart g");
  mark();
  CHECK(sh("virsh -q list --all --autostart").empty());
  sh("virsh autostart g");
  CHECK(sandbox::eventually([&] { return has(findings(), "autostart is on"); }, 10s));
}

TEST_CASE_METHOD(Site, "last_run_that_cannot_be_kept_is_named_and_tried_again") {
  sh("touch last-runs");
  run(xml());
  CHECK_THAT(findings(), Contains("would forget the guest's last disks"));
  sh("rm last-runs");
  CHECK(findings().empty());
  CHECK(fs::exists("/run/images/last-runs/" + to_uuid(id)));
}

TEST_CASE_METHOD(Site, "hot_plugged_disk_is_recorded_with_its_controller") {
  run(xml());
  host::write("/run/images/c.xml", "<controller type='scsi' model='virtio-scsi'/>");
  // The definition gives the controller's PCI slot to another device.
  sh("virsh attach-device g c.xml; "
     "virsh attach-disk g /run/images/data.qcow2 sdb --subdriver qcow2; "
     "qemu-img create -q -f qcow2 next.qcow2 8M; "
     "virsh attach-disk g /run/images/next.qcow2 vdc --subdriver qcow2 --config");
  const auto recorded = reported(source("next.qcow2"));
  CHECK_THAT(recorded, Contains("virtio-scsi"));
  CHECK_THAT(findings(), Contains("disk vdc") && !Contains("sdb"));
  CHECK_THAT(restart(recorded), Contains("data.qcow2") && Contains("next.qcow2"));
}

// Paused meanwhile: a BIOS that is still booting closes the tray.
static std::string change_media(const std::string& how) {
  return "virsh suspend g && virsh change-media g hdc " + how + " --live && virsh resume g";
}

TEST_CASE_METHOD(Site, "unplugged_disk_and_changed_medium_are_recorded") {
  sh("truncate -s 1M a.iso b.iso");
  run(xml(disk("g.qcow2") + named(disk("data.qcow2", "sdb"), "virtio", "scsi") +
          "<controller type='scsi' model='virtio-scsi'/><disk type='file' device='cdrom'>" +
          source("a.iso") + "/><target dev='hdc' bus='ide'/></disk>"));
  sh("virsh detach-disk g sdb");
  sh(change_media("/run/images/b.iso --update"));
  reported(source("b.iso"), "data.qcow2");
  connect();
  CHECK(findings().empty());
  CHECK_THAT(restart(described()), Contains("b.iso") && !Contains("data.qcow2"));
  sh(change_media("--eject"));
  CHECK_THAT(restart(reported("hdc", ".iso")), Contains("hdc") && !Contains(".iso"));
}

TEST_CASE_METHOD(Site, "medium_of_the_running_guest_alone_may_be_missing") {
  sh("truncate -s 1M seed.iso");
  run(xml(disk("g.qcow2") +
          "<disk type='file' device='cdrom'><target dev='hdc' bus='ide'/></disk>"));
  sh(change_media("/run/images/seed.iso --insert"));
  const auto recorded = reported(source("seed.iso"));
  sh("rm seed.iso");
  CHECK_THAT(restart(recorded), Contains("g.qcow2") && !Contains("seed.iso"));
}

TEST_CASE("a_host_that_cannot_lock_waits_for_no_lock") {
  using wardom::libvirt::tells_of_lock;
  CHECK(tells_of_lock("Failed to lock byte 100: Resource temporarily unavailable"));
  CHECK_FALSE(tells_of_lock("Failed to lock byte 100: No locks available"));
}

TEST_CASE_METHOD(Site, "hot_plugged_interface_is_named") {
  run(xml());
  host::write("/run/images/n.xml",
              "<interface type='user'><mac address='52:54:00:00:00:09'/><model type='virtio'/>"
              "<rom enabled='no'/></interface>");
  sh("virsh attach-device g n.xml");
  CHECK_THAT(findings(), Contains("interface 52:54:00:00:00:09"));
  sh("virsh attach-device g n.xml --config");
  CHECK(findings().empty());
}

TEST_CASE_METHOD(Site, "revert_to_a_snapshot_brings_its_disks_back") {
  run(xml());
  sh("virsh snapshot-create-as g before; "
     "virsh attach-disk g /run/images/data.qcow2 vdb --subdriver qcow2 --persistent");
  reported(source("data.qcow2"));
  connect();
  sh("virsh snapshot-revert g before --force; virsh snapshot-delete g before");
  CHECK_THAT(reported(source("g.qcow2"), "data.qcow2"), Contains("urn:wardom"));
  CHECK(findings().empty());
}

TEST_CASE_METHOD(Site, "save_and_restore_keep_the_running_disks") {
  run(xml());
  sh("virsh attach-disk g /run/images/data.qcow2 vdb --subdriver qcow2");
  reported(source("data.qcow2"));
  const bool managed = GENERATE(true, false);
  sh(managed ? "virsh managedsave g" : "virsh save g g.save");
  CHECK(record->stopped(id).value().cause == port::StopCause::saved);
  CHECK_THAT(described(), Contains(source("data.qcow2")));
  sh(managed ? "virsh start g" : "virsh restore g.save");
  CHECK_THAT(restart(described()), Contains("data.qcow2"));
}

TEST_CASE_METHOD(Site, "renamed_guest_is_recorded_and_starts_where_its_old_name_is_left") {
  run(xml());
  sh("virsh destroy g; virsh domrename g renamed");
  const auto recorded = reported("<name>renamed</name>");
  sh("virsh domrename renamed g");
  run(recorded);
  CHECK(sh("virsh list --all --name") == "renamed\n\n");
}

TEST_CASE_METHOD(Site, "mark_copied_by_a_clone_is_not_the_clones") {
  run(xml());
  sh("virsh dumpxml g --inactive | sed '/<uuid>/d; s/>g</>clone</; s/g.qcow2/data.qcow2/' > c.xml; "
     "virsh define c.xml");
  hypervisor->describe(Ticket{++ticket}, "clone");
  const auto clone = answer(*record, ticket);
  CHECK_THAT(clone.xml, Contains("urn:wardom"));
  CHECK(libvirt::mark_of(clone.xml, clone.guest) == libvirt::Mark::none);
  CHECK(libvirt::mark_of(described(), id) == libvirt::Mark::own);
}

TEST_CASE_METHOD(Site, "mark_is_left_alone_only_in_a_guest_that_has_booted_with_it") {
  run(xml());
  require_ok(call(&LibvirtHypervisor::mark, Generation{2}));
  CHECK_THAT(sh("virsh metadata g urn:wardom:guest:1"), Contains("generation=\"1\""));

  sh(GENERATE(as<std::string>{}, "virsh metadata g urn:wardom:guest:1 --remove --live",
              "virsh metadata g urn:wardom:guest:1 --remove --config",
              "virsh suspend g; virsh resume g"));  // as at the end of a migration
  require_ok(call(&LibvirtHypervisor::mark, Generation{3}));
  for (const std::string where : {"--live", "--config"})
    CHECK_THAT(sh("virsh metadata g urn:wardom:guest:1 " + where), Contains("generation=\"3\""));
}

TEST_CASE_METHOD(Site, "mark_is_not_restored_after_unmark") {
  run(xml());
  require_ok(call(&LibvirtHypervisor::unmark));
  hypervisor->restore_mark(id, Generation{1});
  CHECK_THAT(described(), !Contains("urn:wardom"));
}

TEST_CASE_METHOD(Site, "start_beneath_an_unrecorded_overlay_is_refused") {
  const auto recorded = xml();
  run(recorded);
  const std::string overlay = GENERATE("g.s1", "other-name");
  sh("virsh snapshot-create-as g --disk-only --no-metadata --diskspec vda,file=/run/images/" +
     overlay);
  SECTION("that the guest has written") {
    remove();
    sh("touch -d '-5 sec' g.qcow2");
    const auto done = call(&LibvirtHypervisor::start, recorded);
    CHECK_FALSE(done.ok);
    CHECK(done.state == RunState::shut_off);
    CHECK_THAT(done.error, Contains(overlay + " is an overlay of its disk /run/images/g.qcow2"));
  }
  SECTION("but not if it was committed") {
    sh("touch -d '-5 sec' g.qcow2; virsh qemu-monitor-command g --hmp "
       "'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend \"write 0 4k\"'; "
       "virsh blockcommit g vda --active --pivot --wait");
    CHECK_THAT(restart(recorded), Contains("g.qcow2"));
  }
}

TEST_CASE_METHOD(Site, "search_for_overlays_does_not_grow_with_a_guests_disks") {
  std::string disks;
  for (int at = 0; at < 40; ++at)
    disks += disk(
        "d" + std::to_string(at) + ".qcow2",
        std::string{'v', 'd', static_cast<char>('a' + at / 26), static_cast<char>('a' + at % 26)});
  sh("for i in $(seq 0 39); do cp g.qcow2 d$i.qcow2; done; touch -d '-5 sec' d*.qcow2; "
     "qemu-img create -q -f qcow2 -F qcow2 -b d39.qcow2 d39.top; seq 40000 | xargs touch");
  const auto done = call(&LibvirtHypervisor::start, xml(disks));
  sh("seq 40000 | xargs rm; rm d[0-9]*");
  CHECK_THAT(done.error, Contains("d39.top is an overlay of its disk /run/images/d39.qcow2"));
}

TEST_CASE_METHOD(Site, "guest_with_a_long_backing_chain_restarts_from_its_record") {
  sh("cp g.qcow2 c0; for i in $(seq 100); do "
     "qemu-img create -q -u -f qcow2 -F qcow2 -b $PWD/c$((i - 1)) c$i 1M; done");
  const auto chained = [&](int images) {
    std::string layers = "<backingStore/>";
    for (int at = 0; at < images; ++at)
      layers = std::string("<backingStore type='file'><format type='qcow2'/>")
                   .append(source("c" + std::to_string(at)) + "/>")
                   .append(layers)
                   .append("</backingStore>");
    auto top = disk("c" + std::to_string(images));
    return xml(top.insert(top.find("<target"), layers));
  };
  // Debian 13's libvirt cannot itself read QEMU's description of so many.
  chained(100);  // writes g.xml
  const int images =
      has(sh("virsh create g.xml && virsh destroy g || true"), "nesting too deep") ? 24 : 100;
  run(chained(images));
  CHECK_THAT(restart(chained(images)), Contains("c" + std::to_string(images)));
}

TEST_CASE_METHOD(Site, "overlay_that_only_libvirtd_may_read_is_found") {
  sh("touch -d '-5 sec' g.qcow2; qemu-img create -q -f qcow2 -F qcow2 -b g.qcow2 g-top; "
     "chmod 600 g-top");
  const std::string pool = GENERATE("", "create", "define");
  if (!pool.empty()) sh("virsh pool-" + pool + "-as images dir --target /run/images");
  // The adapter's threads inherit this, and with it no right to read other users' files.
  setfsuid(65534);
  const bool readable = std::ifstream("/run/images/g-top").is_open();
  connect();
  setfsuid(0);
  REQUIRE_FALSE(readable);
  CHECK_THAT(call(&LibvirtHypervisor::start, xml()).error, Contains("g-top is an overlay"));
  CHECK_THAT(sh("virsh pool-list"), !Contains("wardom"));
  CHECK(sh("virsh pool-list --name").starts_with("images") == (pool == "create"));
  if (pool == "define") sh("virsh pool-undefine images");
}

TEST_CASE_METHOD(Site, "overlay_check_that_cannot_be_made_does_not_pass") {
  SECTION("by libvirtd, which lists no name with a control character") {
    sh("touch -d '-5 sec' g.qcow2; install -m 600 /dev/null g-top\001");
    setfsuid(65534);
    connect();
    setfsuid(0);
    CHECK_THAT(call(&LibvirtHypervisor::start, xml()).error, Contains("cannot tell whether"));
  }
  SECTION("by the file system") {
    sh("ln -s g-top g-top");
    CHECK_THAT(call(&LibvirtHypervisor::start, xml()).error, Contains("cannot be searched"));
  }
}

TEST_CASE_METHOD(Site, "volume_made_by_another_host_is_found") {
  sh("virsh pool-create-as images dir --target /run/images; "
     "qemu-img create -q -f qcow2 late.qcow2 8M");
  const auto recorded =
      xml("<disk type='volume' device='disk'><driver name='qemu' type='qcow2'/>"
          "<source pool='images' volume='late.qcow2'/><target dev='vda' bus='virtio'/></disk>");
  run(recorded);
  CHECK(findings().empty());
  CHECK_THAT(described(), Contains("volume='late.qcow2'"));
  remove();
  sh("touch -d '-5 sec' late.qcow2; qemu-img create -q -f qcow2 -F qcow2 -b late.qcow2 late.s1");
  CHECK_THAT(call(&LibvirtHypervisor::start, recorded).error, Contains("late.s1 is an overlay"));
}

TEST_CASE_METHOD(Site, "stale_definition_with_snapshots_is_removed_and_its_image_untouched") {
  run(xml());
  const std::string kind = GENERATE("snapshot", "checkpoint");
  sh("virsh " + kind + "-create-as g one; virsh destroy g");
  const auto before = sh("cksum g.qcow2");
  const auto done = call(&LibvirtHypervisor::undefine);
  require_ok(done);
  CHECK(done.state == RunState::absent);
  CHECK(sh("cksum g.qcow2") == before);
  run(xml());
  sh("virsh " + kind + "-create g --redefine archive/" + to_uuid(id) + "/" + kind + "-one.xml");
}

TEST_CASE_METHOD(Site, "removed_and_replaced_definitions_are_kept") {
  run(xml());
  sh("virsh destroy g; virsh desc g --config replaced-one");
  require_ok(call(&LibvirtHypervisor::start, xml()));
  sh("virsh destroy g; virsh desc g --config removed-one");
  require_ok(call(&LibvirtHypervisor::undefine));
  CHECK(has(sh("cat definitions/*"), "replaced-one"));
  CHECK(has(sh("virsh define definitions/" + to_uuid(id) + ".xml; virsh desc g"), "removed-one"));
}

TEST_CASE_METHOD(Site, "tpm_state_outlives_a_transient_guest") {
  xml(kTpm);
  sh("virsh create g.xml");
  REQUIRE(fs::exists(tpm_state));
  SECTION("that is killed") { remove(); }
  SECTION("whose QEMU the keeper kills") {
    mark();
    const auto persistent = [] { return sh("virsh list --persistent --name") == "g\n\n"; };
    REQUIRE(sandbox::eventually(persistent, 20s));
    sh("virsh undefine g");
    REQUIRE(sandbox::eventually(persistent, 20s));
    CHECK_FALSE(call(&LibvirtHypervisor::undefine).ok);
    kill(host::qemu_of("g"), SIGKILL);
    REQUIRE(record->stopped(id).has_value());
    sh("virsh undefine g");
  }
  CHECK(fs::exists(tpm_state));
}

TEST_CASE_METHOD(Site, "nvram_outlives_kill_and_undefine") {
  sh("truncate -s 128K code.fd vars.fd");
  host::write("/run/images/g.xml",
              named(xml(), "</os>",
                    "<loader readonly='yes' type='pflash'>/run/images/code.fd</loader>"
                    "<nvram>/run/images/vars.fd</nvram></os>"));
  sh(GENERATE("virsh create g.xml --paused", "virsh define g.xml; virsh start g --paused"));
  remove();
  CHECK(fs::exists("/run/images/vars.fd"));
}

TEST_CASE_METHOD(Site, "foreign_image_lock_is_told_from_other_failures") {
  sh("echo \"" + named(named(xml(), "<name>g<", "<name>clone<"), "0077<", "0078<") +
     "\" > c.xml; virsh create c.xml");
  auto done = call(&LibvirtHypervisor::start, xml());
  INFO(done.error);
  CHECK_FALSE(done.ok);
  CHECK(done.image_locked);
  done = call(&LibvirtHypervisor::start, xml(disk("missing.qcow2")));
  CHECK_FALSE(done.ok);
  CHECK_FALSE(done.image_locked);
}

TEST_CASE_METHOD(Site, "start_goes_on_after_libvirtd_was_silent") {
  libvirtd.signal(SIGSTOP);
  hypervisor->start(Ticket{++ticket}, id, xml());
  const auto silent = record->silent();
  const auto down = record->down(6s);
  libvirtd.signal(SIGCONT);
  CHECK(silent.value().silent);
  CHECK_FALSE(down.has_value());
  CHECK_FALSE(record->silent().value().silent);
  require_ok(answer(*record, ticket));
}

TEST_CASE_METHOD(Site, "crashed_guest_counts_as_paused_while_it_dumps") {
  options.dump_within = 4s;
  connect();
  xml("<disk type='file'><source file='" + host::boot_disk("panic", kPanic) +
          "'/><target dev='hda' bus='ide'/></disk><panic model='isa'/>",
      "<on_crash>coredump-destroy</on_crash>");
  // A dump is named after the second in which it begins. Into a pipe that nobody reads, it lasts.
  const auto number =
      std::stoi(sh("virsh -q define g.xml; virsh -q start g --paused; "
                   "virsh domid g"));
  std::vector<int> pipes;
  for (std::time_t at = std::time(nullptr), end = at + 30; at < end; ++at) {
    std::array<char, 32> stamp{};
    std::strftime(stamp.data(), stamp.size(), "%Y-%m-%d-%H:%M:%S", std::localtime(&at));
    const auto path = "/var/lib/libvirt/qemu/dump/" + std::to_string(number) + "-g-" + stamp.data();
    REQUIRE(mkfifo(path.c_str(), 0600) == 0);
    pipes.push_back(open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  }
  connect();
  sh("virsh resume g");
  CHECK(record->changed(id, RunState::crashed).has_value());
  CHECK(sandbox::eventually([&] { return has(findings(), "core dump"); }, 20s));
  const auto began = std::chrono::steady_clock::now();
  CHECK(record->changed(id, RunState::paused).has_value());
  CHECK(record->changed(id, RunState::crashed).has_value());  // at the limit
  CHECK(std::chrono::steady_clock::now() - began > 2s);
  for (const int pipe : pipes) close(pipe);
  remove();
}

int main(int argc, char** argv) {
  auto missing = host::missing();
  for (const char* program : {"qemu-img", "swtpm", "swtpm_setup"})
    if (sandbox::find_program(program).empty()) missing = std::string("needs ") + program;
  if (!missing.empty()) {
    sandbox::say_skipped("all tests with virsh: " + missing);
    return 0;
  }
  return host::in_private_host([&] {
    const sandbox::Process logger({sandbox::find_program("virtlogd")}, "/run/virtlogd.log");
    libvirtd = host::start_libvirtd();
    const int result = Catch::Session().run(argc, argv);
    libvirtd.end(SIGKILL);
    return result;
  });
}
