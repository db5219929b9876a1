#include "libha/features/guests/devices/inventory.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "libha/base/text/join.hpp"

namespace wardom::devices {
namespace {

namespace fs = std::filesystem;
using guestxml::DeviceBus;

constexpr const char* kLocalData = "is a disk or a disk controller, whose data is on this host";

struct DeviceClass {
  std::string_view prefix;  // of its code
  const char* kind;
  bool has_data{false};
};
constexpr auto kPciClasses = std::to_array<DeviceClass>({
    {"0x0108", "NVMe drive", true},
    {"0x01", "disk controller", true},
    {"0x0805", "card reader", true},
    {"0x0c04", "Fibre Channel", true},
    {"0x02", "network"},
    {"0x03", "GPU"},
    {"0x04", "multimedia"},
    {"0x0c03", "USB controller"},
    {"0x12", "accelerator"},
    {"", "PCI"},
});

std::string first_word(const fs::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

std::string link_name(const fs::path& link) {
  std::error_code missing;
  return fs::read_symlink(link, missing).filename();
}

bool is_present(const fs::path& path) {
  std::error_code missing;
  return fs::exists(path, missing);
}

std::vector<std::string> entries_of(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code failed;
  for (fs::directory_iterator at(folder, failed), end; !failed && at != end; at.increment(failed))
    names.push_back(at->path().filename());
  std::ranges::sort(names);
  return names;
}

std::string pci_model(const fs::path& device) {
  const auto id = [&](const char* file) {
    const auto word = first_word(device / file);
    return word.starts_with("0x") ? word.substr(2) : word;
  };
  return id("vendor") + ":" + id("device");
}

const DeviceClass& class_of(const fs::path& device) {
  const auto code = first_word(device / "class");
  return *std::ranges::find_if(kPciClasses,
                               [&](const auto& one) { return code.starts_with(one.prefix); });
}

// A vendor's own driver may serve VFIO too.
bool serves_vfio(const fs::path& function) {
  return link_name(function / "driver") == "vfio-pci" || is_present(function / "vfio-dev");
}

// Without those that have only the link-local address that each gets as it comes up.
std::set<std::string> interfaces_with_address() {
  std::set<std::string> names;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return names;
  for (const auto* one = all; one != nullptr; one = one->ifa_next) {
    const int family = one->ifa_addr == nullptr ? AF_UNSPEC : one->ifa_addr->sa_family;
    if (family == AF_INET ||
        (family == AF_INET6 && reinterpret_cast<sockaddr_in6*>(one->ifa_addr)->sin6_scope_id == 0))
      names.insert(one->ifa_name);
  }
  ::freeifaddrs(all);
  return names;
}

bool has_configured_interface(const fs::path& device, const std::set<std::string>& addressed) {
  return std::ranges::any_of(entries_of(device / "net"), [&](const std::string& name) {
    return addressed.contains(name) ||
           std::ranges::any_of(entries_of(device / "net" / name), [](const std::string& file) {
             return file == "master" || file.starts_with("upper_");
           });
  });
}

// Empty: it has none, or all are down and in no bond or bridge.
std::string interface_use(const fs::path& device) {
  const auto interfaces = entries_of(device / "net");
  if (interfaces.empty() && is_present(device / "net")) return "has an interface in a container";
  for (const auto& name : interfaces) {
    const auto own = device / "net" / name;
    const auto flags = std::strtoul(first_word(own / "flags").c_str(), nullptr, 0);
    if ((flags & IFF_UP) != 0 || is_present(own / "master"))
      return "is the host's interface " + name;
  }
  return {};
}

// Of the host's drivers, only a network card's tells whether it is in use. libvirt takes only the
// functions that a guest names from their drivers, so those of a shared group must have none.
std::string function_use(const fs::path& function, bool is_alone) {
  const auto driver = link_name(function / "driver");
  if (is_present(function / "virtfn0")) return "has virtual functions";
  if (serves_vfio(function) || driver == "pci-stub") return {};
  if (driver.empty()) return first_word(function / "boot_vga") == "1" ? "is the host's screen" : "";
  if (auto use = interface_use(function); !use.empty()) return use;
  const bool is_idle_card = is_present(function / "net") && !is_present(function / "infiniband");
  if (is_alone && is_idle_card) return {};
  return "is bound to " + driver + (is_alone ? "" : " at " + function.filename().string()) +
         " instead of vfio-pci";
}

// The same for all functions of one device.
std::string device_key(const fs::path& all, const std::string& address) {
  if (is_present(all / address / "physfn")) return address;
  const auto slot = address.substr(0, address.rfind('.'));
  const bool is_audio_of_gpu = first_word(all / address / "class").starts_with("0x0403") &&
                               first_word(all / (slot + ".0") / "class").starts_with("0x03");
  return slot + " " + link_name(all / (is_audio_of_gpu ? slot + ".0" : address) / "iommu_group");
}

// Empty: the device has its groups to itself. VFIO lets PCI bridges keep their drivers.
std::string group_fault(const fs::path& all, const std::vector<std::string>& functions) {
  for (const auto& address : functions) {
    if (!is_present(all / address / "iommu_group"))
      return "is in no IOMMU group; enable the IOMMU in the firmware and the kernel";
    auto others = entries_of(all / address / "iommu_group/devices");
    std::erase_if(others, [&](const std::string& one) {
      const auto code = first_word(all / one / "class");
      return std::ranges::contains(functions, one) || code.starts_with("0x0604") ||
             (code.starts_with("0x0600") && !is_present(all / one / "driver"));
    });
    if (!others.empty()) return "shares its IOMMU group with " + some_names(others, 3);
  }
  return {};
}

HostDevice pci_device(const fs::path& all, const std::vector<std::string>& functions,
                      const std::set<std::string>& addressed) {
  const auto first = all / functions.front();
  HostDevice device{.addresses = functions,
                    .kind = class_of(first).kind,
                    .parent = link_name(first / "physfn"),
                    .has_vfio_driver = true,
                    .is_configured = has_configured_interface(first, addressed),
                    .refusal = group_fault(all, functions)};
  if (!device.parent.empty()) {
    device.kind += " VF";
    device.parent_model = pci_model(all / device.parent);
  }
  for (const auto& address : functions) {
    const auto function = all / address;
    device.models.push_back(pci_model(function));
    if (class_of(function).has_data) device.refusal = kLocalData;
    if (device.host_use.empty()) device.host_use = function_use(function, functions.size() == 1);
    const bool has_vfio = serves_vfio(function);
    device.has_vfio_driver = device.has_vfio_driver && has_vfio;
    device.is_open = device.is_open || (has_vfio && !entries_of(function / "msi_irqs").empty());
  }
  return device;
}

void add_pci(const fs::path& all, std::vector<HostDevice>& devices) {
  std::map<std::string, std::vector<std::string>> by_device;
  for (const auto& address : entries_of(all))
    if (!first_word(all / address / "class").starts_with("0x06"))  // bridges
      by_device[device_key(all, address)].push_back(address);
  const auto addressed = interfaces_with_address();
  for (const auto& [key, functions] : by_device)
    devices.push_back(pci_device(all, functions, addressed));
}

void add_mediated(const fs::path& all, std::vector<HostDevice>& devices) {
  for (const auto& uuid : entries_of(all)) {
    std::error_code missing;
    const std::string parent = fs::canonical(all / uuid, missing).parent_path().filename();
    auto card = parent;
    for (auto& one : devices) {
      if (!std::ranges::contains(one.addresses, parent)) continue;
      one.host_use = "has mediated devices";
      if (!one.parent.empty()) card = one.parent;
    }
    devices.push_back(
        {DeviceBus::mdev, {uuid}, {link_name(all / uuid / "mdev_type")}, "mediated", card});
  }
}

void add_usb(const fs::path& all, std::vector<HostDevice>& devices) {
  for (const auto& port : entries_of(all)) {
    const auto own = all / port;
    if (!is_present(own / "idVendor") || first_word(own / "bDeviceClass") == "09") continue;  // hub
    HostDevice device{
        .bus = DeviceBus::usb,
        .addresses = {port},
        .models = {first_word(own / "idVendor") + ":" + first_word(own / "idProduct")},
        .kind = "USB",
        .usb_address = first_word(own / "busnum") + "." + first_word(own / "devnum")};
    for (const auto& name : entries_of(own)) {
      if (!name.starts_with(port + ":")) continue;
      if (first_word(own / name / "bInterfaceClass") == "08") device.refusal = kLocalData;
      if (auto use = interface_use(own / name); !use.empty()) device.host_use = std::move(use);
      device.is_open = device.is_open || link_name(own / name / "driver") == "usbfs";
    }
    devices.push_back(std::move(device));
  }
}

}  // namespace

std::vector<HostDevice> scan_devices(const std::string& sysfs) {
  const auto buses = fs::path(sysfs) / "bus";
  std::vector<HostDevice> devices;
  add_pci(buses / "pci/devices", devices);
  add_mediated(buses / "mdev/devices", devices);
  add_usb(buses / "usb/devices", devices);
  return devices;
}

}  // namespace wardom::devices
