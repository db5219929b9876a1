// The sources that read the kernel's files, on trees of files that are made up.
#include <fcntl.h>
#include <sys/stat.h>

#include <catch2/catch.hpp>
#include <cerrno>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "health_linux_fixture.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_messages.hpp"

using namespace wardom;
using namespace wardom::health_linux;
using namespace wardom::health_linux::testing;
using namespace wardom::core::metric;
using core::Component;
using core::Condition;
using core::FaultKind;
using core::Need;
using Names = std::vector<std::string>;

namespace {

core::Sample read_once(const Files& host, const std::string& source) {
  return source_called(source, {.root = host.root()})->read(kAmple);
}

void add_port(const Files& host, const std::string& name, const std::string& carrier) {
  host.write("sys/class/net/" + name + "/device/vendor");
  host.write("sys/class/net/" + name + "/carrier", carrier);
}

}  // namespace

// The linker puts these in the place of stat(), which fails as on an XFS that has shut down.
// NOLINTBEGIN(*-reserved-identifier,*-identifier-naming,cert-dcl*)
extern "C" int __wrap_stat(const char* path, struct stat* status) {
  if (!std::string_view(path).ends_with("/shut-down")) return ::fstatat(AT_FDCWD, path, status, 0);
  errno = EIO;
  return -1;
}
extern "C" int __wrap_stat64(const char* path, struct stat* status) {
  return __wrap_stat(path, status);
}
// NOLINTEND(*-reserved-identifier,*-identifier-naming,cert-dcl*)

TEST_CASE("empty_tree_has_no_source_and_no_fault") {
  const Files host;
  for (const auto& source : fast_sources({.root = host.root()})) {
    const auto sample = source->read(kAmple);
    CHECK(sample.source == source->name());
    CHECK(sample.absent);
    CHECK_FALSE(sample.failure.empty());
  }
}

TEST_CASE("edac_counts_each_error_once") {
  const Files host;
  const auto counts = [&host](const std::string& files, const char* ce, const char* ue) {
    host.write("sys/devices/system/edac/mc/" + files + "ce_count", ce);
    host.write("sys/devices/system/edac/mc/" + files + "ue_count", ue);
  };
  counts("mc0/", "7", "1");
  counts("mc0/csrow0/", "5", "1");
  counts("mc0/dimm0/dimm_", "5", "1");
  counts("mc0/dimm1/dimm_", "0", "0");
  for (const std::string dimm : {"dimm0", "dimm1"})
    host.write("sys/devices/system/edac/mc/mc0/" + dimm + "/dimm_label", "DIMM A1");
  counts("mc1/", "3", "0");
  counts("mc1/csrow0/", "3", "0");
  auto sample = read_once(host, "edac");
  CHECK(names_in(sample) == Names{"DIMM A1", "mc0 dimm1", "mc0", "mc1 csrow0", "mc1"});
  CHECK(value_of(part_of(sample, "DIMM A1"), kCorrectedErrors) == 5);
  CHECK(value_of(part_of(sample, "mc0"), kCorrectedErrors) == 2);
  CHECK(value_of(part_of(sample, "mc0"), kUncorrectedErrors) == 0);
  CHECK(value_of(part_of(sample, "mc1"), kCorrectedErrors) == 0);

  counts("mc1/csrow0/", "-3", "0");
  sample = read_once(host, "edac");
  CHECK(sample.rejected.size() == 1);
  CHECK(part_of(sample, "mc1 csrow0").condition == Condition::unknown);
  CHECK(value_of(part_of(sample, "mc1"), kCorrectedErrors) == kNone);
}

TEST_CASE("pcie_errors_without_those_of_probing") {
  const Files host;
  const std::string device = GENERATE("sys/bus/pci/devices/0000:3b:00.0/",
                                      "sys/devices/pci0000:3a/0000:3a:00.0/0000:3b:00.0/");
  host.write(device + "aer_dev_correctable", "RxErr 4\nBad TLP 1\nTOTAL_ERR_COR 4");
  host.write(device + "aer_dev_nonfatal", "UnsupReq 9\nCmpltTO 1\nTOTAL_ERR_NONFATAL 10");
  host.write(device + "aer_dev_fatal", "DLP 0\nSD");
  const auto sample = read_once(host, "pcie");
  const auto part = part_of(sample, "0000:3b:00.0");
  CHECK(value_of(part, kCorrectedErrors) == 4);
  CHECK(value_of(part, kUncorrectedErrors) == 1);
  CHECK(value_of(part, kFatalErrors) == kNone);
  CHECK(sample.rejected.size() == 1);
}

TEST_CASE("throttling_is_counted_once_for_each_core_and_package") {
  const Files host;
  for (const std::string cpu : {"cpu0", "cpu1", "cpu2"}) {
    const auto directory = "sys/devices/system/cpu/" + cpu;
    host.write(directory + "/topology/thread_siblings_list", cpu == "cpu2" ? "2" : "0-1");
    host.write(directory + "/thermal_throttle/core_throttle_count", "1");
    host.write(directory + "/thermal_throttle/package_throttle_count", "10");
  }
  CHECK(value_of(part_of(read_once(host, "throttle"), "package 0"), kThrottles) == 12);
}

TEST_CASE("kernel_messages_that_are_faults") {
  KernelMessages messages;
  const auto is = [&messages](const std::string& text, Component component, FaultKind kind) {
    const auto event = messages.parse("3,7,99,-;" + text).value();
    return event && event->component == component && event->kind == kind;
  };
  const auto is_none = [&messages](const std::string& record) {
    return !messages.parse(record).value();
  };
  const std::string mce = "mce: [Hardware Error]: CPU 3: Machine Check";
  CHECK(is(mce + ": 0 Bank 7: 8c00004000010090", Component::memory, FaultKind::corrected_error));
  CHECK(is(mce + ": 0 Bank 7: bc00000000010090", Component::memory, FaultKind::uncorrected_error));
  CHECK(is(mce + " Exception: 5 Bank 4: b200000000800400", Component::cpu, FaultKind::fatal_error));
  CHECK(is("[Hardware Error]: CPU:0 (19:1:1) MC1_STATUS[-|UE|-]: 0xbc00000000010135",
           Component::cpu, FaultKind::uncorrected_error));
  CHECK(is("Memory failure: 0x1a2b: recovery action for dirty LRU page: Recovered",
           Component::memory, FaultKind::uncorrected_error));
  CHECK(is("critical medium error, dev sda, sector 8 op 0x0:(READ)", Component::disk,
           FaultKind::io_error));
  CHECK(is("thermal thermal_zone0: critical temperature reached (105 C), shutting down",
           Component::temperature, FaultKind::thermal_trip));
  CHECK(is_none("4,1,1,-;{1}[Hardware Error]:  Error 0, type: recoverable"));
  CHECK(is("{1}[Hardware Error]:   section_type: memory error", Component::memory,
           FaultKind::uncorrected_error));
  CHECK(is_none("6,1,1,-;mce: [Hardware Error]: Machine check events logged"));
  CHECK(is_none("4,1,1,-;EDAC MC0: 1 CE memory read error on DIMM A1"));
  CHECK(is_none("3,1,1,-;critical target error, dev sda, sector 8 op 0x3:(DISCARD)"));
  CHECK(is_none("11,1,1,-;I/O error, dev sda, sector 8"));  // a process wrote it
  CHECK(is_none(" DEVICE=b8:0"));
  CHECK_FALSE(messages.parse("no record"));
}

TEST_CASE("kernel_log_is_followed") {
  const Files host;
  const auto error = [](int number, const std::string& device) {
    return "3," + std::to_string(number) + ",5,-;I/O error, dev " + device + ", sector 8\n";
  };
  host.link("sys/block/sdx", "../devices/pci0000:00/host1/rport-1:0-0/target1:0:0/block/sdx");
  host.append("dev/kmsg", error(1, "sda"));
  const auto source = source_called("kernel", {.root = host.root()});
  CHECK(source->read(kAmple).events.at(0).old);

  host.append("dev/kmsg",
              error(2, "nvme1n1") + error(3, "loop0") + error(4, "sdx") + "3,5,5,-;I/O");
  auto events = source->read(kAmple).events;
  REQUIRE(events.size() == 2);
  CHECK(events[0].part == "nvme1");
  CHECK_FALSE(events[0].old);
  CHECK(events[0].id != events[1].id);
  CHECK(events[1].component == Component::storage);
  host.append("dev/kmsg", " error, dev sdb, sector 1\n");
  CHECK(source->read(kAmple).events.at(0).part == "sdb");

  host.append("dev/kmsg", "3,6,5,-;Memory failure: 0x1: recovery action for huge page: Failed\n");
  for (int number = 10; number < 400; ++number) host.append("dev/kmsg", error(number, "sda"));
  events = source->read(kAmple).events;
  CHECK(events.size() == core::kMaxSampleEvents);
  CHECK(events[0].component == Component::memory);

  host.write("dev/kmsg", error(900, "sdc"));
  CHECK(source->read(kAmple).events.at(0).part == "sdc");
}

TEST_CASE("diskstats_of_own_drives_arrays_and_the_shared_volume") {
  const Files host;
  std::string table;
  for (const std::string name : {"sda", "sdx", "sdy", "md0", "loop0"}) {
    const auto place = (name > "sda" ? "sys/devices/session1/" : "sys/devices/ata1/") + name;
    host.write(place + "/dev", "8:0");
    host.link("sys/block/" + name, host.place(place));
    table += " 8 0 " + name + " 10 0 0 30 5 0 0 70 0 0 0\n";
  }
  host.write("proc/diskstats", table + " 8 16 sdb 1 2");
  host.write("sys/block/md0/md/degraded", "1");
  host.link("dev/disk/by-id/volume", "../../sdx");
  const auto sample =
      source_called("diskstats", {.root = host.root(), .shared_paths = {"/dev/disk/by-id/volume"}})
          ->read(kAmple);
  CHECK(names_in(sample) == Names{"sda", "sdx", "md0"});
  CHECK(value_of(part_of(sample, "sda"), kRequests) == 15);
  CHECK(value_of(part_of(sample, "sda"), kRequestTime) == 100);
  CHECK(part_of(sample, "sdx").component == Component::storage);
  CHECK(part_of(sample, "md0").condition == Condition::warning);
  CHECK(sample.rejected.size() == 1);
}

TEST_CASE("drive_that_the_kernel_gives_up_has_failed") {
  const Files host;
  host.write("sys/block/sda/dev", "8:0");
  host.write("sys/block/sdb/dev", "8:16");
  host.write("sys/block/nvme0n1/dev", "259:0");
  host.write("proc/diskstats",
             " 8 0 sda 1 0 0 1 1 0 0 1 0 0 0\n 8 16 sdb 1 0 0 1 1 0 0 1 0 0 0\n"
             " 259 0 nvme0n1 1 0 0 1 1 0 0 1 0 0 0");
  const std::string root = "1 0 259:0 / / rw - xfs /dev/nvme0n1 rw\n";
  host.write("proc/1/mountinfo", root + "2 1 8:0 / /var rw - xfs /dev/sda rw");
  const auto source = source_called("diskstats", {.root = host.root()});
  const auto condition = [&](const char* name) {
    return part_of(source->read(kAmple), name).condition;
  };
  host.write("sys/class/nvme/nvme0/state", "resetting");
  CHECK(condition("nvme0n1") == Condition::ok);
  host.write("sys/class/nvme/nvme0/state", "dead");
  CHECK(condition("nvme0n1") == Condition::failed);
  for (const std::string name : {"sda", "sdb"})
    host.write("sys/block/" + name + "/device/state", "offline");
  CHECK(condition("sda") == Condition::failed);
  CHECK(condition("sdb") == Condition::ok);  // nothing uses it

  std::filesystem::remove_all(host.place("sys/block/sda"));
  for (int round = 0; round < 2; ++round) CHECK(condition("sda") == Condition::failed);
  host.write("proc/1/mountinfo", root + "2 1 8:16 / /var rw - xfs /dev/sdb rw");
  CHECK(names_in(source->read(kAmple)) == Names{"sdb", "nvme0n1"});
}

TEST_CASE("file_system_that_has_shut_down_has_failed") {
  const Files host;
  host.link("sys", "/sys");  // so the mount points are touched
  host.write("shut-down/file");
  host.write(
      "proc/1/mountinfo",
      "1 0 0:9001 / / rw - xfs /dev/none1 rw\n2 1 0:9002 / /shut-down rw - xfs /dev/none2 rw");
  const auto sample = read_once(host, "filesystem");
  CHECK(part_of(sample, "/").condition == Condition::ok);
  CHECK(part_of(sample, "/shut-down").condition == Condition::failed);
}

TEST_CASE("file_system_that_turns_read_only_has_failed") {
  const Files host;
  const auto source = source_called("filesystem", {.root = host.root()});
  const auto read_with = [&](const std::string& file, const std::string& mount,
                             const std::string& own) {
    host.write(file, "1 0 8:1 / / " + mount + " shared:1 - ext4 /dev/sda1 " + own + R"(
2 1 8:2 / /usr ro - ext4 /dev/sda2 ro
3 1 0:40 / /images rw - nfs4 store:/images ro
4 1 7:0 / /mnt rw - ext4 /dev/loop0 ro
5 1 8:1 /a /bound ro - ext4 /dev/sda1 )" +
                         own + R"(
6 1 8:3 / /my\040data rw - xfs /dev/sda3 rw)");
    const auto sample = source->read(kAmple);
    CHECK(names_in(sample).back() == "/my data");
    CHECK(sample.parts.size() <= 2);
    return sample.parts.front();
  };
  SECTION("as the host has mounted it") {
    CHECK(read_with("proc/1/mountinfo", "rw", "ro").condition == Condition::failed);
    CHECK(read_with("proc/1/mountinfo", "rw", "rw,emergency_ro").condition == Condition::failed);
    CHECK(read_with("proc/1/mountinfo", "rw", "rw,errors=remount-ro").condition == Condition::ok);
    CHECK(read_with("proc/1/mountinfo", "rw", "rw").need == Need::essential);
    CHECK(read_with("proc/1/mountinfo", "ro", "ro").name != "/");
  }
  SECTION("in a sandbox, where every mount is read-only") {
    CHECK(read_with("proc/self/mountinfo", "ro", "rw").condition == Condition::ok);
    for (int round = 0; round < 2; ++round)
      CHECK(read_with("proc/self/mountinfo", "ro", "ro").condition == Condition::failed);
  }
}

TEST_CASE("legs_of_a_bond_are_redundant_while_another_works") {
  const Files host;
  for (const auto* name : {"eno1", "eno2", "vnet0"}) add_port(host, name, "1");
  add_port(host, "eno3", "0");
  host.write("sys/class/net/bond0/bonding/slaves", "eno1 eno2");
  host.write("sys/class/net/bond0/carrier", "1");
  host.write("sys/class/net/eno1/statistics/rx_errors", "3");
  host.write("sys/class/net/eno1/statistics/tx_errors", "4");
  auto sample = read_once(host, "network");
  CHECK(names_in(sample) == Names{"bond0", "eno1", "eno2", "eno3"});
  CHECK(part_of(sample, "bond0").need == Need::essential);
  CHECK(part_of(sample, "eno1").need == Need::redundant);
  CHECK(value_of(part_of(sample, "eno1"), kErrors) == 7);
  CHECK(part_of(sample, "eno3").condition == Condition::absent);

  add_port(host, "eno2", "0");
  sample = read_once(host, "network");
  CHECK(part_of(sample, "eno2").condition == Condition::failed);
  CHECK(part_of(sample, "eno2").need == Need::redundant);
  CHECK(part_of(sample, "eno1").need == Need::essential);
}

TEST_CASE("port_that_is_in_use_fails_without_a_carrier") {
  const Files host;
  add_port(host, "eno1", "1");
  add_port(host, "eno2", "0");
  host.write("sys/class/net/eno2.5/lower_eno2");
  for (const std::string port : {"eno2.5", "vnet3"}) host.write("sys/class/net/br0/brif/" + port);
  const auto source = source_called("network", {.root = host.root()});
  CHECK(part_of(source->read(kAmple), "eno1").condition == Condition::ok);
  add_port(host, "eno1", "0");
  const auto sample = source->read(kAmple);
  CHECK(names_in(sample) == Names{"eno1", "eno2"});
  for (const auto& part : sample.parts) {
    CHECK(part.condition == Condition::failed);
    CHECK(part.need == Need::essential);
  }
}

TEST_CASE("load_of_processors_and_memory") {
  const Files host;
  host.write("proc/stat", "cpu  100 0 0 100 0 0 0 0 50 0");
  host.write("proc/meminfo", "MemTotal: 1000 kB\nMemAvailable: 150 kB\nHugetlb: 800 kB");
  host.write("proc/pressure/io", "some avg10=9.00 avg60=2.50 avg300=0.00 total=1");
  host.write("proc/pressure/memory", "some avg10=9.00 avg60=nan avg300=0.00 total=1");
  const auto source = source_called("load", {.root = host.root()});
  CHECK(value_of(part_of(source->read(kAmple), "cpu"), kUsed) == kNone);
  host.write("proc/stat", "cpu  120 0 10 160 10 0 0 0 70 0");
  const auto sample = source->read(kAmple);
  CHECK(value_of(part_of(sample, "cpu"), kUsed) == Approx(30));
  CHECK(value_of(part_of(sample, "memory"), kUsed) == Approx(25));
  CHECK(value_of(part_of(sample, "io"), kPressure) == Approx(2.5));
  CHECK(sample.rejected.size() == 1);
}

TEST_CASE("names_are_clean_text") {
  CHECK(clean(" a\x1b[0m\xc2\x9bz\n") == "a [0m  z");
  CHECK(clean("caf\xe9") == "caf\xc3\xa9");
  CHECK(clean("a\xc3\xa9", 2) == "a");
}
