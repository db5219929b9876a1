#include "libha/adapters/libvirt/guestxml/rbd_disks.hpp"

#include <algorithm>

#include "libha/adapters/libvirt/guestxml/document.hpp"

namespace wardom::guestxml {
namespace {

bool has_value(const pugi::xml_node& node, const char* attribute, std::string_view value) {
  return node.attribute(attribute).value() == value;
}

std::string written_state(const pugi::xml_node& domain) {
  const auto os = domain.child("os");
  const auto loader = os.child("loader");
  const bool uefi = has_value(os, "firmware", "efi") || has_value(loader, "type", "pflash");
  if (!os.child("nvram").empty() || (uefi && !has_value(loader, "stateless", "yes")))
    return "its UEFI variables are not on Ceph";
  for (const auto& child : domain.children())
    if (std::string_view(child.name()).ends_with(":commandline"))
      return "it passes arguments to QEMU, which may name any storage";
  for (const auto& device : domain.child("devices").children()) {
    const std::string name = device.name();
    if (name == "tpm") return "its TPM state is not on Ceph";
    if (name == "hostdev" || (name == "filesystem" && device.child("readonly").empty()) ||
        (name == "memory" && !device.child("source").child("path").empty()))
      return "it may write through a <" + name + "> device";
  }
  return {};
}

}  // namespace

std::string RbdSource::route() const {
  std::string text = config_file;
  for (const auto& monitor : monitors) text += "," + monitor;
  return text;
}

RbdSource rbd_source(const pugi::xml_node& source) {
  const auto auth = (source.child("auth").empty() ? source.parent() : source).child("auth");
  const auto secret = auth.child("secret");
  RbdSource found{source.attribute("name").value(),
                  {},
                  source.child("config").attribute("file").value(),
                  auth.attribute("username").value(),
                  secret.attribute("uuid").as_string(secret.attribute("usage").value())};
  for (const auto& host : source.children("host")) {
    std::string name = host.attribute("name").value();
    if (name.contains(':') && !name.starts_with('[')) name.insert(0, "[") += "]";
    if (const auto port = host.attribute("port"); port.as_uint() != 0)
      name.append(":").append(port.value());
    found.monitors.push_back(std::move(name));
  }
  std::ranges::sort(found.monitors);
  return found;
}

Result<RbdDisks> rbd_disks(std::string_view xml) {
  pugi::xml_document document;
  BOOST_OUTCOME_TRY(auto domain, load(document, xml, Keep::meaning));
  RbdDisks found{{}, written_state(domain)};
  for (const auto& disk : domain.child("devices").children("disk")) {
    const auto source = disk.child("source");
    const std::string target = disk.child("target").attribute("dev").value();
    const bool on_ceph = has_value(source, "protocol", "rbd");
    const bool written =
        !source.empty() && disk.child("readonly").empty() && !has_value(disk, "device", "cdrom");
    // Any other format may name a data file.
    const bool raw =
        disk.child("driver").attribute("type").as_string("raw") == std::string_view("raw");
    if (written && (!on_ceph || !raw))
      found.writes_elsewhere = "its disk " + target + (on_ceph ? " is not raw" : " is not on Ceph");
    if (on_ceph)
      found.disks.push_back(
          {rbd_source(source), target, written, !disk.child("shareable").empty()});
  }
  return found;
}

}  // namespace wardom::guestxml
