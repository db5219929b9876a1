#include <algorithm>
#include <catch2/catch.hpp>

#include "guestxml_samples.hpp"
#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/adapters/libvirt/guestxml/host_xml.hpp"

using namespace wardom::guestxml;
using Words = std::vector<std::string>;

namespace {

Words needs(const std::string& xml) { return summarize(xml).value().needs; }

// As libvirt 9 prints them, shortened.
constexpr auto kCapabilities = R"(<capabilities>
  <host><uuid>4dea22b3-1d52-d8f3-2516-782e98ab3fa0</uuid></host>
  <guest>
    <os_type>hvm</os_type>
    <arch name='x86_64'>
      <wordsize>64</wordsize>
      <emulator>/usr/bin/qemu-system-x86_64</emulator>
      <machine maxCpus='255'>pc-i440fx-7.2</machine>
      <machine canonical='pc-i440fx-7.2' maxCpus='255'>pc</machine>
      <machine maxCpus='288'>pc-q35-7.2</machine>
      <domain type='qemu'/>
      <domain type='kvm'/>
    </arch>
  </guest>
  <guest><os_type>hvm</os_type><arch name='aarch64'><machine>virt-7.2</machine>
    <domain type='qemu'/></arch></guest>
</capabilities>)";
constexpr auto kDomainCapabilities = R"(<domainCapabilities>
  <domain>kvm</domain>
  <cpu>
    <mode name='host-passthrough' supported='yes'/>
    <mode name='host-model' supported='yes'><model fallback='forbid'>EPYC-Rome</model></mode>
    <mode name='custom' supported='yes'>
      <model usable='yes' vendor='AMD'>EPYC</model>
      <model usable='no' vendor='Intel'>Skylake-Server</model>
    </mode>
  </cpu>
</domainCapabilities>)";

}  // namespace

TEST_CASE("need_what_the_host_has_to_have") {
  CHECK(needs(samples::kWindows) ==
        Words{"accelerator:kvm", "disk:/srv/iso/virtio-win.iso", "interface:br0",
              "machine:pc-q35-7.2", "store:rbd:vms"});
  const auto devices = "<interface type='network'><source network='default'/></interface>"
                       "<interface type='direct'><source dev='eno1' mode='bridge'/></interface>"
                       "<disk type='volume'><source pool='images' volume='a'/></disk>"
                       "<disk type='volume'><source pool='images' volume='b'/></disk>"
                       "<disk type='file'><source file='/srv/a.qcow2'/></disk>"
                       "<disk type='file' device='cdrom'>"
                       "<source file='/srv/cd.iso' startupPolicy='optional'/></disk>"
                       "<disk type='block'><source dev='/dev/vg/b'/></disk>"
                       "<disk type='network'><source protocol='rbd' name='vms/c'>"
                       "<host name='mon1'/></source></disk>"
                       "<disk type='network'><source protocol='nbd' name='d'>"
                       "<host name='10.1.0.9'/></source></disk>";
  const auto named = [&](const std::string& how) {
    return samples::guest(devices, "<cpu " + how + "><model>EPYC</model></cpu>");
  };
  CHECK(needs(named("mode='custom' match='exact'")) ==
        Words{"accelerator:kvm", "cpu:EPYC", "disk:/dev/vg/b", "disk:/srv/a.qcow2",
              "interface:eno1", "network:default", "pool:images", "store:nbd:10.1.0.9",
              "store:rbd:vms"});
  // libvirt does not look whether the host can do what it has not to check.
  CHECK(needs(named("mode='custom' check='none'")) ==
        Words{"accelerator:kvm", "disk:/dev/vg/b", "disk:/srv/a.qcow2", "interface:eno1",
              "network:default", "pool:images", "store:nbd:10.1.0.9", "store:rbd:vms"});
}

TEST_CASE("offer_what_libvirt_says_of_the_host") {
  auto offers = offers_of_host(kCapabilities);
  std::sort(offers.begin(), offers.end());
  CHECK(offers == Words{"accelerator:", "accelerator:kvm", "accelerator:qemu", "accelerator:qemu",
                        "machine:", "machine:pc", "machine:pc-i440fx-7.2", "machine:pc-q35-7.2",
                        "machine:virt-7.2"});
  CHECK(cpus_of_host(kDomainCapabilities) == Words{"cpu:EPYC", "cpu:"});
}

TEST_CASE("offer_nothing_by_what_cannot_be_read") {
  for (const auto* text : {"", "<capabilities/>", "<domainCapabilities/>", "<guest", "x"}) {
    CHECK(offers_of_host(text).empty());
    CHECK(cpus_of_host(text).empty());
  }
}
