#include "libha/features/migration/preflight/hindrances.hpp"

#include <pugixml.hpp>
#include <sstream>
#include <string_view>
#include <utility>

#include "libha/adapters/libvirt/xml_tree.hpp"
#include "libha/core/migration/versions.hpp"

namespace wardom::preflight {
namespace {

using core::Capability;
using libvirt::attribute_of;

constexpr const char* kDetach = "detach it first, with `virsh detach-device`";
constexpr const char* kRestart = "or stop the guest, and start it on the other host";

bool is_written(pugi::xml_node disk) { return !disk.child("readonly"); }

bool has_source(pugi::xml_node disk) {
  const auto source = disk.child("source");
  for (const char* name : {"file", "dev", "dir", "volume", "protocol", "type"})
    if (source.attribute(name)) return true;
  return false;
}

class HindranceFinder {
 public:
  explicit HindranceFinder(std::uint64_t qemu) : qemu_(qemu) {}

  Findings find(pugi::xml_node domain) && {
    for (const auto device : domain.child("devices").children()) {
      const std::string_view name = device.name();
      if (name == "hostdev") host_device(device);
      if (name == "interface") interface(device);
      if (name == "filesystem") filesystem(device);
      if (name == "disk") disk(device);
      if (name == "shmem" && attribute_of(device, "role") != "master")
        add(true, {"shmem", "it has the shared memory device " + attribute_of(device, "name"),
                   std::string(kDetach) + ", or give it role='master'"});
    }
    invariant_tsc(domain);
    if (domain.child("launchSecurity"))
      add(false,
          {"launch-security", "its memory is encrypted, which QEMU does not migrate as a rule",
           "stop the guest, and start it on the other host"});
    return std::move(found_);
  }

 private:
  void add(bool certain, Finding finding) {
    (certain ? found_.refusals : found_.remarks).push_back(std::move(finding));
  }

  bool lacks(Capability capability) const {
    return qemu_ != 0 && !core::has_capability({.qemu = qemu_}, capability);
  }

  void unless_since(Capability capability, std::string id, const std::string& what) {
    const bool certain = lacks(capability);
    add(certain, {std::move(id),
                  "it has " + what + ", which " +
                      (certain ? "this QEMU cannot migrate" : "migrates only if its driver can"),
                  std::string(kDetach) + "; " + kRestart});
  }

  // QEMU unplugs such a device by itself.
  static bool fails_over(pugi::xml_node device) {
    return attribute_of(device.child("teaming"), "type") == "transient";
  }

  void host_device(pugi::xml_node device) {
    const auto type = attribute_of(device, "type");
    const auto what = "a " + type + " device of its host (<hostdev>)";
    if (fails_over(device)) return;
    if (type == "pci" || type == "mdev")
      return unless_since(Capability::migrates_vfio, "hostdev", what);
    const bool certain = type != "usb" && type != "scsi";
    add(certain, {"hostdev",
                  "it has " + what + (certain ? ", which cannot migrate" : ", which stays behind"),
                  kDetach});
  }

  void interface(pugi::xml_node device) {
    const auto type = attribute_of(device, "type");
    const auto which = " interface " + attribute_of(device.child("mac"), "address");
    if (type == "hostdev" && !fails_over(device))
      unless_since(Capability::migrates_vfio, "hostdev", "the passed-through" + which);
    if (type == "vdpa") unless_since(Capability::migrates_vfio, "vdpa", "the vDPA" + which);
  }

  void filesystem(pugi::xml_node device) {
    const auto tag = attribute_of(device.child("target"), "dir");
    if (attribute_of(device.child("driver"), "type") == "virtiofs")
      return unless_since(Capability::migrates_virtiofs, "virtiofs", "the virtiofs share " + tag);
    add(false, {"9p", "QEMU does not migrate it while it has the 9p share " + tag + " mounted",
                "unmount that in the guest"});
  }

  void disk(pugi::xml_node device) {
    const auto target = attribute_of(device.child("target"), "dev");
    const auto type = attribute_of(device, "type");
    if (device.child("transient"))
      add(true,
          {"transient-disk", "disk " + target + " is transient, which libvirt does not migrate",
           "stop the guest, and start it on the other host"});
    if (type == "vhostvdpa")
      unless_since(Capability::migrates_vfio, "vdpa", "the vDPA disk " + target);
    const auto cache = attribute_of(device.child("driver"), "cache");
    const bool cached = cache != "none" && cache != "directsync" && !device.child("shareable");
    if (cached && lacks(Capability::migrates_cached_disks) && type != "network" &&
        is_written(device) && has_source(device))
      add(true, {"unsafe-cache",
                 "disk " + target + " uses the host's page cache, which this QEMU cannot drop",
                 "give its <driver> cache='none', and restart the guest"});
  }

  void invariant_tsc(pugi::xml_node domain) {
    const auto feature = domain.child("cpu").find_child_by_attribute("feature", "name", "invtsc");
    const auto policy = attribute_of(feature, "policy");
    const auto timer = domain.child("clock").find_child_by_attribute("timer", "name", "tsc");
    if (feature && policy != "disable" && policy != "forbid" && !timer.attribute("frequency"))
      add(true, {"invtsc", "its CPU has the feature invtsc, and no fixed TSC frequency",
                 "give it <timer name='tsc' frequency='HZ'/>, or remove the feature; then restart "
                 "the guest"});
  }

  const std::uint64_t qemu_;
  Findings found_;
};

}  // namespace

Findings hindrances(const std::string& xml, std::uint64_t qemu) {
  pugi::xml_document document;
  return HindranceFinder(qemu).find(libvirt::parse_domain(document, xml));
}

Platform platform_of(const std::string& xml) {
  pugi::xml_document document;
  const auto domain = libvirt::parse_domain(document, xml);
  const auto os = domain.child("os").child("type");
  const auto mode = attribute_of(domain.child("cpu"), "mode");
  const auto accelerator = attribute_of(domain, "type");
  return {domain.child("devices").child_value("emulator"), attribute_of(os, "arch"),
          attribute_of(os, "machine"), accelerator,
          accelerator == "kvm" && (mode == "host-passthrough" || mode == "maximum")};
}

std::vector<Disk> disks_of(const std::string& xml) {
  pugi::xml_document document;
  std::vector<Disk> disks;
  for (const auto disk : libvirt::parse_domain(document, xml).child("devices").children("disk"))
    if (has_source(disk))
      disks.push_back({attribute_of(disk.child("target"), "dev"),
                       attribute_of(disk.child("source"), "file"), is_written(disk)});
  return disks;
}

std::string host_cpu_of(const std::string& domain_capabilities) {
  pugi::xml_document document;
  document.load_string(domain_capabilities.c_str());
  const auto mode = document.child("domainCapabilities")
                        .child("cpu")
                        .find_child_by_attribute("mode", "name", "host-model");
  if (!mode.child("model")) return {};
  pugi::xml_document compared;
  auto cpu = compared.append_child("cpu");
  cpu.append_attribute("mode") = "custom";
  cpu.append_attribute("match") = "exact";
  for (const char* part : {"model", "vendor", "feature"})
    for (const auto child : mode.children(part))
      if (attribute_of(child, "name") != "invtsc") cpu.append_copy(child);  // hidden from guests
  std::ostringstream xml;
  compared.print(xml, "", pugi::format_raw);
  return xml.str();
}

}  // namespace wardom::preflight
