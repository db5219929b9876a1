#include "libha/adapters/libvirt/guestxml/bindings.hpp"

#include <array>
#include <map>
#include <sstream>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "libha/adapters/libvirt/guestxml/cpu_list.hpp"
#include "libha/adapters/libvirt/guestxml/document.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::guestxml {
namespace {

std::string text_at(pugi::xml_node node, const char* attribute) {
  return node.attribute(attribute).value();
}

struct OtherManager {
  std::string_view id;
  std::string_view name;
  std::string_view in_namespace;  // of its element in <metadata>
};
constexpr std::array<OtherManager, 5> kManagers{{
    {"nova", "OpenStack Nova", "openstack.org/xmlns/libvirt/nova"},
    {"ovirt", "oVirt", "ovirt.org/vm"},
    {"kubevirt", "KubeVirt", "kubevirt.io"},
    {"opennebula", "OpenNebula", "opennebula.org/"},
    {"cloudstack", "CloudStack", "cloudstack.apache.org"},
}};

std::string namespace_of(pugi::xml_node element) {
  const std::string name = element.name();
  const auto colon = name.find(':');
  const auto declaration = colon == std::string::npos ? "xmlns" : "xmlns:" + name.substr(0, colon);
  for (auto at = element; at; at = at.parent())
    if (const auto uri = at.attribute(declaration.c_str())) return uri.value();
  return {};
}

bool is_on_every_host(std::string_view address) {
  return address.empty() || address.starts_with("127.") || address == "0.0.0.0" ||
         address == "::" || address == "::1" || address == "[::]" || address == "localhost";
}

class BindingReader {
 public:
  BindingReader(pugi::xml_node domain, Summary guest) : domain_(domain) {
    found_.guest = std::move(guest);
  }

  Bindings read() && {
    if (!found_.guest.uuid.is_zero()) add(need::kName, to_uuid(found_.guest.uuid));
    huge_pages();
    cpu();
    pinning();
    programs();
    manager();
    for (auto device : domain_.child("devices").children()) read_device(device);
    return std::move(found_);
  }

 private:
  void add(std::string_view kind, const std::string& name) {
    if (!name.empty()) found_.needs.push_back(need::make(kind, name));
  }

  void remark(std::string id, const char* device, std::string why) {
    found_.things.push_back({LocalKind::network, Severity::informational, std::move(id),
                             std::string("domain/devices/") + device, std::move(why)});
  }

  pugi::xml_node os_type() const { return domain_.child("os").child("type"); }

  void support(const char* what) {
    add(need::kSupport, std::string(what) + "/" + text_at(domain_, "type") + "/" +
                            text_at(os_type(), "arch") + "/" + text_at(os_type(), "machine"));
  }

  // The page size of a NUMA cell: that which names it, else that which names none. Empty: it has
  // ordinary pages.
  static std::string page_size(pugi::xml_node pages, unsigned cell) {
    if (!pages.child("page")) return "default";
    pugi::xml_node chosen;
    for (auto page : pages.children("page")) {
      const auto cells = page.attribute("nodeset");
      if (cells ? read_cpu_list(cells.value()).contains(cell) : !chosen) chosen = page;
    }
    constexpr std::uint64_t kLargestOrdinaryKib = 4;
    const auto kib = kib_of(text_at(chosen, "size"), text_at(chosen, "unit")).value_or(0);
    return kib > kLargestOrdinaryKib ? std::to_string(kib) + "KiB" : "";
  }

  void huge_pages() {
    const auto pages = domain_.child("memoryBacking").child("hugepages");
    if (!pages) return;
    std::map<std::string, std::uint64_t> kib;
    unsigned index = 0;
    for (auto cell : domain_.child("cpu").child("numa").children("cell"))
      kib[page_size(pages, cell.attribute("id").as_uint(index++))] +=
          kib_of(text_at(cell, "memory"), text_at(cell, "unit")).value_or(0);
    if (index == 0) kib[page_size(pages, 0)] = found_.guest.memory_kib;
    for (const auto& [size, amount] : kib)
      if (!size.empty()) add(need::kHugePages, size + "=" + std::to_string((amount + 1023) / 1024));
  }

  void cpu() {
    const auto cpu = checked_cpu(domain_);
    if (!cpu) return;
    // Topology, caches and NUMA cells are the guest's own.
    pugi::xml_document doc;
    auto compared = doc.append_child("cpu");
    compared.append_attribute("mode") = "custom";
    compared.append_attribute("match") = cpu.attribute("match").as_string("exact");
    for (const char* part : {"model", "vendor", "feature"})
      for (auto child : cpu.children(part)) compared.append_copy(child);
    std::ostringstream xml;
    compared.print(xml, "", pugi::format_raw);
    found_.cpu = {xml.str(), trimmed(domain_.child("devices").child_value("emulator")),
                  text_at(os_type(), "arch"), text_at(os_type(), "machine")};
    const auto all = found_.cpu.xml + found_.cpu.emulator + found_.cpu.arch + found_.cpu.machine;
    std::ostringstream name;
    name << trimmed(cpu.child_value("model")) << '/' << std::hex
         << XXH3_64bits(all.data(), all.size());
    add(need::kCpu, name.str());
  }

  void pinning() {
    std::set<unsigned> cpus = read_cpu_list(text_at(domain_.child("vcpu"), "cpuset"));
    for (auto pin : domain_.child("cputune").children())
      cpus.merge(read_cpu_list(text_at(pin, "cpuset")));
    add(need::kHostCpu, cpu_list_text(cpus));
    std::set<unsigned> nodes;
    for (auto rule : domain_.child("numatune").children())
      nodes.merge(read_cpu_list(text_at(rule, "nodeset")));
    add(need::kNumaNode, cpu_list_text(nodes));
  }

  // Those outside /usr are host-local things.
  void programs() {
    const auto os = domain_.child("os");
    const auto loader = trimmed(os.child_value("loader"));
    for (const auto& path : {loader, trimmed(domain_.child("devices").child_value("emulator"))})
      if (path.starts_with("/usr/")) add(need::kPath, path);
    if (loader.empty() && text_at(os, "firmware") == "efi") support("efi");
  }

  void manager() {
    std::string signs;
    for (auto element : domain_.child("metadata").children()) signs += namespace_of(element) + " ";
    for (auto entry : domain_.child("sysinfo").child("system").children("entry"))
      if (trimmed(entry.child_value()) == "CloudStack KVM Hypervisor")
        signs += "cloudstack.apache.org";
    for (const auto& other : kManagers)
      if (signs.contains(other.in_namespace))
        found_.things.push_back({LocalKind::other, Severity::blocking,
                                 need::make("manager:", other.id), "domain/metadata",
                                 std::string(other.name) +
                                     " manages this guest: it sets up its disks and ports, and may "
                                     "start a second copy or delete one that Wardom has moved"});
  }

  void read_device(pugi::xml_node device) {
    const std::string_view name = device.name();
    if (name == "disk") return disk(device);
    if (name == "interface") interface(device);
    if (name == "graphics") graphics(device);
    if (name == "tpm" && text_at(device.child("backend"), "type") == "emulator") support("swtpm");
    if (name == "filesystem") add(need::kPath, text_at(device.child("binary"), "path"));
    if (text_at(device, "type") == "file") writes_into(text_at(device.child("source"), "path"));
    writes_into(text_at(device.child("log"), "file"));
    for (auto source : device.children("source"))
      if (text_at(source, "mode") == "bind") listens(text_at(source, "host"), device);
  }

  // QEMU creates the file, but not its folder.
  void writes_into(const std::string& file) {
    if (file.starts_with('/') && !file.starts_with("/dev/"))
      add(need::kPath, file.substr(0, file.rfind('/')));
  }

  void listens(const std::string& address, pugi::xml_node device) {
    if (is_on_every_host(address)) return;
    add(need::kAddress, address);
    remark("listen:" + address, device.name(),
           "a device listens on this address: only a host that has it can start the guest");
  }

  void graphics(pugi::xml_node graphics) {
    for (const auto& address : listen_addresses(graphics)) add(need::kAddress, address);
    for (auto listen : graphics.children("listen")) add(need::kNetwork, text_at(listen, "network"));
    if (const int port = graphics.attribute("port").as_int();
        port > 0 && text_at(graphics, "autoport") != "yes")
      remark("port:" + std::to_string(port), "graphics",
             "a console has a fixed port: the start fails on a host where that is taken");
  }

  void interface(pugi::xml_node device) {
    add(need::kFilter, text_at(device.child("filterref"), "filter"));
    const auto type = text_at(device, "type");
    const auto source = device.child("source");
    if (type == "server") listens(text_at(source, "address"), device);
    if (type == "udp") listens(text_at(source.child("local"), "address"), device);
    if (type == "ethernet" && !device.child("script"))
      remark("ethernet:" + text_at(device.child("target"), "dev"), "interface",
             "libvirt connects this tap device to nothing: something on every host must");
  }

  static bool is_relabeled(pugi::xml_node parent) {
    return text_at(parent.find_child_by_attribute("seclabel", "model", "dac"), "relabel") != "no";
  }

  void disk(pugi::xml_node disk) {
    Image image;
    image.disk = text_at(disk.child("target"), "dev");
    image.format = disk.child("driver").attribute("type").as_string("raw");
    image.cdrom = text_at(disk, "device") == "cdrom";
    image.written = !disk.child("readonly") && !image.cdrom;
    image.optional = text_at(disk.child("source"), "startupPolicy") == "optional";
    for (auto layer = disk; layer.child("source"); layer = layer.child("backingStore")) {
      const auto source = layer.child("source");
      if (layer != disk) image.format = text_at(layer.child("format"), "type");
      image.path = text_at(source, source.attribute("file") ? "file" : "dev");
      image.volume = source.attribute("pool")
                         ? text_at(source, "pool") + "/" + text_at(source, "volume")
                         : std::string();
      image.relabeled = is_relabeled(source) && is_relabeled(domain_);
      image.open_end = !layer.child("backingStore");
      if (!image.path.empty() || !image.volume.empty()) found_.images.push_back(image);
      image.written = false;
    }
  }

  pugi::xml_node domain_;
  Bindings found_;
};

}  // namespace

std::vector<std::string> listen_addresses(pugi::xml_node graphics) {
  std::vector<std::string> addresses;
  if (!graphics.child("listen")) addresses.push_back(text_at(graphics, "listen"));
  for (auto listen : graphics.children("listen"))
    if (text_at(listen, "type") != "network") addresses.push_back(text_at(listen, "address"));
  std::erase_if(addresses, is_on_every_host);
  return addresses;
}

Result<Bindings> read_bindings(std::string_view xml) {
  pugi::xml_document doc;
  BOOST_OUTCOME_TRY(auto domain, load(doc, xml, Keep::meaning));
  BOOST_OUTCOME_TRY(auto guest, summary_of(domain));
  return BindingReader(domain, std::move(guest)).read();
}

}  // namespace wardom::guestxml
