// What a running guest's XML says about migrating it, and how much of its memory it uses.
#include <catch2/catch.hpp>
#include <cstdint>
#include <string>

#include "libha/features/migration/preflight/guest_look.hpp"
#include "libha/features/migration/preflight/hindrances.hpp"
#include "libha/features/migration/preflight/tpm_look.hpp"

namespace wardom::preflight {
namespace {

constexpr std::uint64_t kQemu7 = 7'002'000;
constexpr std::uint64_t kQemu9 = 9'000'000;

// Ids: "!" before a refusal, "?" before a remark.
std::string verdict(const std::string& inside, std::uint64_t qemu = kQemu7) {
  const auto found = hindrances("<domain type='kvm'>" + inside + "</domain>", qemu);
  std::string ids;
  for (const auto& one : found.refusals) ids += "!" + one.id + (one.fix.empty() ? " no fix" : "");
  for (const auto& one : found.remarks) ids += "?" + one.id + (one.fix.empty() ? " no fix" : "");
  return ids;
}

std::string of_device(const std::string& device, std::uint64_t qemu = kQemu7) {
  return verdict("<devices>" + device + "</devices>", qemu);
}

TEST_CASE("devices_that_cannot_migrate_are_refused") {
  CHECK(of_device("<hostdev mode='subsystem' type='pci'/>") == "!hostdev");
  CHECK(of_device("<hostdev mode='subsystem' type='scsi_host'/>", kQemu9) == "!hostdev");
  CHECK(of_device("<interface type='hostdev'/>") == "!hostdev");
  CHECK(of_device("<interface type='vdpa'/>") == "!vdpa");
  CHECK(of_device("<filesystem><driver type='virtiofs'/></filesystem>") == "!virtiofs");
  CHECK(of_device("<disk><transient/></disk>") == "!transient-disk");
  CHECK(of_device("<shmem name='a' role='peer'/>") == "!shmem");
}

TEST_CASE("a_shared_tpm_is_refused_only_where_libvirt_is_known_to_refuse_it") {
  constexpr std::uint64_t kLibvirt9 = 9'000'000;
  const std::string old_swtpm = R"({ "type": "swtpm", "features": [ "tpm-2.0" ] })";
  CHECK(refuses_shared_tpm(kLibvirt9, old_swtpm));
  CHECK_FALSE(refuses_shared_tpm(8'000'000, old_swtpm));
  CHECK_FALSE(refuses_shared_tpm(kLibvirt9, R"({ "features": [ "cmdarg-migration" ] })"));
  CHECK_FALSE(refuses_shared_tpm(kLibvirt9, ""));
}

TEST_CASE("what_may_migrate_is_only_a_remark") {
  CHECK(of_device("<hostdev mode='subsystem' type='usb'/>") == "?hostdev");
  CHECK(of_device("<hostdev mode='subsystem' type='mdev'/>", kQemu9) == "?hostdev");
  CHECK(of_device("<hostdev mode='subsystem' type='pci'/>", 0) == "?hostdev");
  CHECK(of_device("<filesystem><driver type='virtiofs'/></filesystem>", kQemu9) == "?virtiofs");
  CHECK(of_device("<filesystem type='mount'/>") == "?9p");
  CHECK(verdict("<launchSecurity type='sev'/>") == "?launch-security");
}

TEST_CASE("what_libvirt_migrates_passes") {
  CHECK(of_device("<interface type='hostdev'><teaming type='transient'/></interface>").empty());
  CHECK(of_device("<interface type='bridge'/><shmem name='a' role='master'/>").empty());
  CHECK(hindrances("no XML", kQemu7).refusals.empty());
}

TEST_CASE("a_cache_mode_matters_only_where_qemu_cannot_drop_the_cache") {
  const std::string disk =
      "<disk type='file'><driver cache='writeback'/><source file='/a'/></disk>";
  CHECK(of_device(disk).empty());
  CHECK(of_device(disk, 3'001'000) == "!unsafe-cache");
}

TEST_CASE("an_invariant_tsc_needs_a_frequency") {
  const std::string cpu = "<cpu><feature policy='require' name='invtsc'/></cpu>";
  CHECK(verdict(cpu) == "!invtsc");
  CHECK(verdict(cpu + "<clock><timer name='tsc' frequency='2000000000'/></clock>").empty());
  CHECK(verdict("<cpu><feature policy='disable' name='invtsc'/></cpu>").empty());
}

TEST_CASE("a_passed_through_cpu_is_compared_as_its_hosts_model") {
  CHECK(platform_of("<domain type='kvm'><cpu mode='host-passthrough'/></domain>").host_cpu);
  CHECK_FALSE(platform_of("<domain type='qemu'><cpu mode='maximum'/></domain>").host_cpu);
  CHECK(host_cpu_of("<domainCapabilities><cpu><mode name='host-model'><model>EPYC</model>"
                    "<feature name='invtsc'/><feature name='avx2'/></mode></cpu>"
                    "</domainCapabilities>") ==
        R"(<cpu mode="custom" match="exact"><model>EPYC</model><feature name="avx2"/></cpu>)");
  CHECK(host_cpu_of("<domainCapabilities/>").empty());
}

TEST_CASE("memory_in_use_is_what_qemu_has_touched") {
  constexpr std::uint64_t kGib = 1U << 30U;
  const std::string status =
      "Name:\tqemu\nRssAnon:\t  102400 kB\nRssFile:\t 51200 kB\n"
      "RssShmem:\t 10240 kB\nVmSwap:\t 20480 kB\n";
  CHECK(used_memory(status, kGib) >> 20U == 114);
  CHECK(used_memory(status, kGib / 16) == kGib / 16);
  CHECK(used_memory("", kGib) == kGib);
}

}  // namespace
}  // namespace wardom::preflight
