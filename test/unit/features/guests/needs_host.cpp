// What a host finds missing, what it refuses to start, and what placement and `status` make of it.
#include <thread>

#include "libha/core/placement/placement.hpp"
#include "libha/features/guests/needs/host_check.hpp"
#include "libha/features/guests/needs/kernel_facts.hpp"
#include "libha/features/guests/probes/need_problems.hpp"
#include "libha/features/guests/probes/need_sight.hpp"
#include "test/support/problem_words.hpp"
#include "test/unit/features/guests/needs_fixture.hpp"

using namespace wardom;
using namespace needs_test;
using samples::guest;
namespace fs = std::filesystem;

namespace {

constexpr HostId kOwner{1};
constexpr HostId kOther{2};
constexpr std::uint64_t kGib = 1024;

GuestEntry entry_of(const Storage& storage, const std::string& xml, const Words& waive = {}) {
  const auto report = storage.inspect({xml, waive});
  GuestEntry entry;
  entry.guest = report.guest;
  entry.name = report.name;
  entry.xml = xml;
  entry.waived = report.waived;
  entry.needs = report.refusals.empty() ? report.needs : needs::suspend(report, kOwner);
  return entry;
}

core::Candidate host_with(HostId id, std::uint64_t free_mib, const Words& offers = {}) {
  core::Candidate host{};
  host.host = id;
  host.load = {0, 4, 256 * kGib, free_mib};
  host.offers = offers;
  return host;
}

core::Seeker seeker_with(const char* name, std::uint64_t mib, const Words& needs) {
  core::Seeker seeker;
  seeker.name = name;
  seeker.memory_kib = mib * 1024;
  seeker.needs = needs;
  return seeker;
}

}  // namespace

TEST_CASE_METHOD(Storage, "a_change_has_only_that_guest_checked_until_the_next_round") {
  std::vector<core::GuestView> views(2);
  const Words files{nfs + "/a", nfs + "/b"};
  const Words wanted{"state:" + files[0], "state:" + files[1]};
  for (std::uint8_t at = 0; at < 2; ++at) {
    views[at].entry.guest.bytes[0] = at;
    views[at].entry.needs = {wanted[at]};
  }
  daemon::NeedSight sight(site);
  const auto comes_to_miss = [&](const Words& expected) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds{20};
    while (sight.missing() != expected && std::chrono::steady_clock::now() < end)
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    REQUIRE(sight.missing() == expected);
  };
  write(files[0]);
  sight.watch(views);
  comes_to_miss({wanted[1]});
  sight.watch({views[0]});
  comes_to_miss({});
  fs::remove(files[0]);
  sight.watch(views);
  comes_to_miss({wanted[1]});
  comes_to_miss(wanted);
}

TEST_CASE_METHOD(Storage, "never_start_with_new_tpm_state_or_nvram") {
  const auto state = nfs + "/tpm/tpm2-00.permall";
  write(state);
  write(nfs + "/vars");
  const auto xml = guest(
      "<tpm><backend type='emulator'><source type='dir' path='" + nfs + "/tpm'/></backend></tpm>",
      "", "<nvram>" + nfs + "/vars</nvram>");
  auto entry = entry_of(*this, xml);
  const auto refusal = [&] { return needs::start_refusal(site, entry, kOther).value_or(""); };
  CHECK(refusal().empty());
  CHECK(needs::missing_needs(site, {entry}) == Words{});
  SECTION("the mount is gone, and a local copy lies beneath it") {
    unmount();
    CHECK(needs::missing_needs(site, {entry}) == Words{"shared:" + nfs});
    CHECK_THAT(refusal(), Catch::Contains("mounted"));
    site.shared_paths = {nfs};
    CHECK_THAT(refusal(), Catch::Contains("mounted"));
    write(site.exports, nfs + "\t*(rw)\n");  // this host is the server
    CHECK(refusal().empty());
  }
  SECTION("the state is gone") {
    fs::remove(state);
    CHECK(needs::missing_needs(site, {entry}) == Words{"state:" + state});
    CHECK_THAT(refusal(), Catch::Contains(state));
  }
  SECTION("its record is of a release without checks") {
    entry.needs.clear();
    fs::remove(nfs + "/vars");
    CHECK_THAT(refusal(), Catch::Contains(nfs + "/vars"));
    entry.waived = {"nvram:" + nfs + "/vars"};
    CHECK(refusal().empty());
  }
}

TEST_CASE_METHOD(Storage, "recover_a_guest_whose_tpm_was_added_for_its_next_boot") {
  const auto entry =
      entry_of(*this, guest("<tpm><backend type='emulator'><source type='dir' path='" + nfs +
                            "/tpm'/></backend></tpm>"));
  REQUIRE(has(entry.needs, "new-state:" + nfs + "/tpm"));
  CHECK(needs::start_refusal(site, entry, kOther).value_or("").empty());
  unmount();
  CHECK_THAT(needs::start_refusal(site, entry, kOther).value_or(""), Catch::Contains("mounted"));
}

TEST_CASE_METHOD(Storage, "check_a_change_before_the_start_if_its_host_died_first") {
  auto entry = entry_of(*this, guest(disk(nfs + "/a")));
  const auto change = [&](const std::string& path) {
    entry.xml = guest(disk(path));
    entry.needs = need::carry_over(entry.needs, {"disk:" + path}, entry.guest);
    return needs::start_refusal(site, entry, kOther).value_or("");
  };
  CHECK(change(nfs + "/snapshot").empty());
  CHECK_FALSE(has(entry.needs, "disk:" + nfs + "/a"));
  CHECK_THAT(change(local + "/a"), Catch::Contains("file:" + local + "/a"));
}

TEST_CASE("needs_that_do_not_fit_keep_all_fenceable_stores_or_none") {
  const std::size_t room = GENERATE(1, 2);
  Words wanted;
  while (wanted.size() + room + 1 < kMaxNeeds)
    wanted.push_back("path:/" + std::to_string(wanted.size()));
  wanted.insert(wanted.end(), {"fenceable:ceph:1", "fenceable:ceph:2", "disk:/a", "disk:/b"});
  CHECK(need::names(need::fit(wanted, GuestId{}), need::kFenceable).size() == (room == 2 ? 2 : 0));
}

TEST_CASE_METHOD(Storage, "keep_an_unsafe_definition_on_its_host") {
  const auto entry = entry_of(*this, guest(disk(local + "/a")));
  auto seeker = core::seeker_of(entry, entry);
  const Words offers{"machine:"};
  const auto away = core::place({seeker}, {host_with(kOther, 8 * kGib, offers)}, {}).front();
  CHECK(away.target == kNoHost);
  CHECK_THAT(away.why, Catch::Contains("suspended"));
  CHECK(core::place({seeker}, {host_with(kOwner, 8 * kGib, offers)}, {}).front().target == kOwner);
  CHECK(needs::start_refusal(site, entry, kOther).has_value());
  CHECK_FALSE(needs::start_refusal(site, entry, kOwner).has_value());
  CHECK(has(need::carry_over(entry.needs, {}, entry.guest), "machine:recovery-suspended"));
  const auto problems =
      in_words(daemon::need_problems({{entry, kOwner}}, std::chrono::seconds{10}));
  REQUIRE(problems.size() == 1);
  CHECK_FALSE(problems[0].is_note());
  CHECK_THAT(problems[0].what, Catch::Contains("suspended") && Catch::Contains(local + "/a"));
}

TEST_CASE_METHOD(Storage, "name_a_late_write_bound_that_is_too_short_for_nfs") {
  const std::vector<core::GuestView> guests{{entry_of(*this, guest(disk(nfs + "/a"))), kOwner}};
  const auto too_short = in_words(daemon::need_problems(guests, std::chrono::seconds{10}));
  REQUIRE(too_short.size() == 1);
  CHECK_FALSE(too_short[0].is_note());
  CHECK_THAT(too_short[0].remedy, Catch::Contains("volume profile --l-late 30s"));
  CHECK(daemon::need_problems(guests, std::chrono::seconds{30}).empty());
}

TEST_CASE_METHOD(Storage, "name_guests_whose_locks_an_nfs3_server_would_keep") {
  mount("nfs", "rw,vers=3");
  const std::vector<core::GuestView> guests{{entry_of(*this, guest(disk(nfs + "/a"))), kOwner}};
  const auto problems = in_words(daemon::need_problems(guests, std::chrono::seconds{30}));
  REQUIRE(problems.size() == 1);
  CHECK_FALSE(problems[0].is_note());
  CHECK_THAT(problems[0].remedy, Catch::Contains("nolock"));
}

TEST_CASE_METHOD(Storage, "drop_no_need_that_does_not_fit_the_record") {
  std::string disks;
  Words paths{nfs + "/" + std::string(200, 'x') + "/" + std::string(100, 'y')};
  for (int i = 0; i < 80; ++i) paths.push_back(nfs + "/" + std::to_string(i));
  for (const auto& path : paths) {
    write(path);
    disks += disk(path);
  }
  const auto entry = entry_of(*this, guest(disks));
  CHECK(entry.needs.size() == kMaxNeeds);
  CHECK(needs::missing_needs(site, {entry}) == Words{});
  for (const auto& path : {paths.front(), paths[1], paths[10], paths.back()}) {
    fs::remove(path);
    const auto missing = needs::missing_needs(site, {entry});
    REQUIRE_FALSE(missing.empty());
    CHECK(has(entry.needs, missing[0]));
    write(path);
  }
}

TEST_CASE_METHOD(Storage, "miss_a_bridge_without_a_link") {
  site.sysfs = root + "/sys";
  const auto net = site.sysfs + "/class/net/";
  write(net + "br0/bridge/stp_state");
  write(net + "br0/flags", "0x1003");
  write(net + "br0/brif/vnet0");
  write(net + "vnet0/tun_flags");
  write(net + "vnet0/carrier", "1");
  CHECK(needs::interface_works(site, "br0"));  // for guests only
  write(net + "br0/brif/eth0");
  write(net + "eth0/device/vendor");
  write(net + "eth0/carrier", "0");
  CHECK_FALSE(needs::interface_works(site, "br0"));
  CHECK_FALSE(needs::interface_works(site, "eth0"));
  write(net + "eth0/carrier", "1");
  CHECK(needs::interface_works(site, "br0"));
  write(net + "br0/flags", "0x1002");
  CHECK_FALSE(needs::interface_works(site, "br0"));
  CHECK_FALSE(needs::interface_works(site, "br1"));
}

TEST_CASE_METHOD(Storage, "count_free_huge_pages_for_guests_that_use_them") {
  site.sysfs = root + "/sys";
  const auto pages = site.sysfs + "/kernel/mm/hugepages/hugepages-1048576kB/";
  write(pages + "free_hugepages", "72");
  write(pages + "resv_hugepages", "2");
  CHECK(needs::huge_page_offers(site).back() == "free-hugepages:1048576KiB=71680");
  const Words offers{"default-hugepages:1048576KiB", "free-hugepages:1048576KiB=71680"};
  auto host = host_with(kOther, 4 * kGib, offers);
  const Words huge{"hugepages:default=32768"};
  const std::vector seekers{seeker_with("a", 32 * kGib, huge),
                            seeker_with("b", 32 * kGib, huge),
                            seeker_with("c", 32 * kGib, huge),
                            seeker_with("d", 8 * kGib, {}),
                            seeker_with("e", 2 * kGib, {"hugepages:2048KiB=2048"}),
                            seeker_with("f", 2 * kGib, {})};
  const auto placed = [&] {
    std::string flags;
    for (const auto& one : core::place(seekers, {host}, {}))
      flags += one.target == kOther ? 'y' : 'n';
    return flags;
  };
  CHECK(placed() == "yynnny");
  GuestEntry coming;
  coming.memory_kib = 32 * kGib * 1024;
  coming.needs = huge;
  core::promise_memory(host, coming);
  CHECK(placed() == "ynnnny");
  host = host_with(kOther, 40 * kGib);  // of a release that does not tell
  CHECK(placed() == "ynnnyy");
}

TEST_CASE_METHOD(Storage, "never_start_on_a_file_beneath_a_declared_mount") {
  const bool mounted_above = GENERATE(false, true);
  site.shared_paths = {mounted_above ? nfs + "/images" : nfs};
  mount("gpfs");
  write(nfs + "/images/a");
  const auto entry = entry_of(*this, guest(disk(nfs + "/images/a")));
  CHECK(needs::start_refusal(site, entry, kOther).value_or("").empty());
  unmount();
  CHECK(needs::missing_needs(site, {entry}).size() == 1);
  CHECK_THAT(needs::start_refusal(site, entry, kOther).value_or(""), Catch::Contains("mounted"));
}

TEST_CASE_METHOD(Storage, "need_the_folder_of_a_console_log") {
  const auto entry =
      entry_of(*this, guest("<serial type='file'><source path='" + local + "/g.log'/></serial>"));
  CHECK(needs::missing_needs(site, {entry}) == Words{});
  fs::remove(local);
  CHECK(needs::missing_needs(site, {entry}) == Words{"path:" + local});
}

TEST_CASE_METHOD(Storage, "a_logical_volume_need_not_be_active_where_its_group_is") {
  site.lvm_root = root;
  wardom::GuestEntry entry;
  entry.needs = {"device:/dev/wardom-test/g1"};
  CHECK(wardom::needs::missing_needs(site, {entry}) == entry.needs);
  write(root + "/run/lvm/vgs_online/wardom-test");
  CHECK(wardom::needs::missing_needs(site, {entry}).empty());
}

TEST_CASE_METHOD(Storage, "a_waived_device_is_needed_by_vendor_and_product") {
  site.sysfs = root + "/sys";
  const auto bus = site.sysfs + "/bus/";
  const std::string pci = "<address domain='0' bus='0x7e' slot='0' function='0'/>";
  const auto hostdev = [](const std::string& type, const std::string& source) {
    return "<hostdev type='" + type + "'><source>" + source + "</source></hostdev>";
  };
  const std::string pci_product = "pci/devices/0000:7e:00.0/device";
  const auto [device, product] = GENERATE_COPY(table<std::string, std::string>({
      {hostdev("pci", pci), pci_product},
      {"<interface type='hostdev'><source>" + pci + "</source></interface>", pci_product},
      {"<disk type='nvme'><source>" + pci + "</source></disk>", pci_product},
      {hostdev("usb", "<address bus='1' device='12'/>"), "usb/devices/1-4/idProduct"},
      {hostdev("scsi", "<adapter name='scsi_host2'/><address bus='0' target='1' unit='3'/>"),
       "scsi/devices/2:0:1:3/model"},
  }));
  CAPTURE(device);
  const auto name = refused(device).at(0);
  const auto unseen = entry_of(*this, guest(device), {name});
  for (const char* vendor : {"pci/devices/0000:7e:00.0/vendor", "usb/devices/1-4/idVendor",
                             "scsi/devices/2:0:1:3/vendor"})
    write(bus + vendor, "8086\n");
  write(bus + "usb/devices/1-4/busnum", "1\n");
  write(bus + "usb/devices/1-4/devnum", "12\n");
  write(bus + product, "1572  \n");
  const auto entry = entry_of(*this, guest(device), {name});
  CHECK(needs::missing_needs(site, {entry}) == Words{});
  CHECK_FALSE(needs::start_refusal(site, entry, kOther));
  CHECK(needs::missing_needs(site, {unseen}).size() == 1);
  CHECK(inspect({unseen.xml, unseen.waived, unseen.needs}).needs == entry.needs);

  const Words lacking{"host-device:" + name + "=8086:1572"};
  write(bus + product, "a102\n");
  CHECK(needs::missing_needs(site, {entry}) == lacking);
  CHECK(needs::start_refusal(site, entry, kOther) ==
        "this host has no device 8086:1572 at " + name);
  CHECK(inspect({entry.xml, entry.waived, entry.needs}).needs == entry.needs);
  fs::remove_all(bus);
  CHECK(needs::missing_needs(site, {entry}) == lacking);
  const auto any = entry_of(*this, entry.xml, {name, "identity:" + name});
  CHECK(needs::missing_needs(site, {any}) == Words{});
}

TEST_CASE_METHOD(Storage, "a_waived_device_without_an_address_must_exist") {
  site.sysfs = root + "/sys";
  write(site.sysfs + "/bus/usb/devices/3-1/idVendor", "0529\n");
  write(site.sysfs + "/bus/usb/devices/3-1/idProduct", "0001\n");
  fs::create_directories(site.sysfs + "/bus/mdev/devices/c217");
  fs::create_symlink("../types/nvidia-63", site.sysfs + "/bus/mdev/devices/c217/mdev_type");
  write(site.sysfs + "/vdpa");
  const std::string dongle = "><vendor id='0x0529'/><product id='0x0001'/></source></hostdev>";
  const auto devices = "<hostdev type='usb'><source" + dongle +
                       "<hostdev type='mdev'><source><address uuid='c217'/></source></hostdev>"
                       "<interface type='vdpa'><source dev='" +
                       site.sysfs + "/vdpa'/></interface>";
  const auto entry = entry_of(*this, guest(devices), refused(devices));
  CHECK(needs::missing_needs(site, {entry}) == Words{});
  fs::remove_all(site.sysfs);
  CHECK(needs::missing_needs(site, {entry}) == Words{"host-device:mdev:c217=nvidia-63",
                                                     "host-device:usb:0x0529:0x0001=0529:0001",
                                                     "path:" + site.sysfs + "/vdpa"});

  const auto optional = "<hostdev type='usb'><source startupPolicy='optional'" + dongle;
  CHECK(refused(optional) == Words{});
  CHECK(needs::missing_needs(site, {entry_of(*this, guest(optional), entry.waived)}) == Words{});
}

TEST_CASE("a_full_list_of_missing_needs_keeps_stores_and_the_first_disks") {
  Words missing{"disk:/z/stalled", "store:nbd:filer", "store:nbd:filer"};
  for (std::size_t i = 0; i < kMaxMissing; ++i) missing.push_back("disk:/a/" + std::to_string(i));
  missing.emplace_back("pool:san");
  const auto fitted = needs::fit_missing(missing);
  REQUIRE(fitted.size() == kMaxMissing);
  CHECK(Words(fitted.end() - 3, fitted.end()) ==
        Words{"disk:/z/stalled", "pool:san", "store:nbd:filer"});
}
