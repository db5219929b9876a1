#include "libha/features/guests/needs/kernel_facts.hpp"

#include <net/if.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

#include "libha/adapters/libvirt/guestxml/cpu_list.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::needs {
namespace {

namespace fs = std::filesystem;

std::string word_in(const fs::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

std::uint64_t number_in(const fs::path& file) {
  return std::strtoull(word_in(file).c_str(), nullptr, 0);
}

bool is_there(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

// What vanishes meanwhile is no error.
std::vector<std::string> names_in(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    names.push_back(at->path().filename());
  return names;
}

std::string default_huge_page_size() {
  std::ifstream meminfo("/proc/meminfo");
  std::string word;
  while (meminfo >> word)
    if (word == "Hugepagesize:" && meminfo >> word) return word + "KiB";
  return "none";
}

using Model = std::optional<std::string>;

Model model_in(const fs::path& device, const char* vendor, const char* product) {
  if (!is_there(device / vendor)) return std::nullopt;
  std::string name;
  std::getline(std::ifstream(device / product), name);
  name.erase(name.find_last_not_of(' ') + 1);  // SCSI pads it
  return word_in(device / vendor) + ":" + name;
}

// To compare addresses and ids, which a definition may write with or without 0x and leading zeros.
std::vector<unsigned> numbers_of(const std::string& id) {
  std::vector<unsigned> numbers;
  std::istringstream text(id);
  for (unsigned number = 0; text >> std::hex >> number; text.ignore()) numbers.push_back(number);
  return numbers;
}

Model pci_model(const fs::path& buses, const std::string& address) {
  const auto all = buses / "pci/devices";
  for (const auto& name : names_in(all))
    if (numbers_of(name) == numbers_of(address)) return model_in(all / name, "vendor", "device");
  return std::nullopt;
}

// `id`: VENDOR:PRODUCT or BUS.DEVICE.
Model usb_model(const fs::path& buses, const std::string& id) {
  const auto all = buses / "usb/devices";
  const bool by_address = id.contains('.');
  for (const auto& name : names_in(all)) {
    auto model = model_in(all / name, "idVendor", "idProduct");
    const auto address = word_in(all / name / "busnum") + "." + word_in(all / name / "devnum");
    if (model && numbers_of(by_address ? address : *model) == numbers_of(id)) return model;
  }
  return std::nullopt;
}

Model scsi_model(const fs::path& buses, const std::string& address) {
  return model_in(buses / "scsi/devices" / address, "vendor", "model");
}

Model mediated_model(const fs::path& buses, const std::string& uuid) {
  std::error_code missing;
  const auto type = fs::read_symlink(buses / "mdev/devices" / uuid / "mdev_type", missing);
  return missing ? std::nullopt : Model(type.filename());
}

struct DeviceType {
  std::string_view prefix;
  Model (*model)(const fs::path& buses, const std::string& id);
};
constexpr auto kDeviceTypes = std::to_array<DeviceType>({
    {"pci:", pci_model},
    {"nvme:", pci_model},
    {"usb:", usb_model},
    {"scsi:scsi_host", scsi_model},
    {"mdev:", mediated_model},
});

}  // namespace

bool interface_works(const Site& site, const std::string& name) {
  const auto all = fs::path(site.sysfs) / "class/net";
  if (!is_there(all)) return true;
  const auto own = all / name;
  if (!is_there(own)) return false;
  const auto has_carrier = [&](const std::string& one) {
    return word_in(all / one / "carrier") == "1";
  };
  if (is_there(own / "bridge")) {
    auto uplinks = names_in(own / "brif");
    std::erase_if(uplinks, [&](const auto& port) { return is_there(all / port / "tun_flags"); });
    return (number_in(own / "flags") & IFF_UP) != 0 &&
           (uplinks.empty() || std::ranges::any_of(uplinks, has_carrier));
  }
  // The host's own port of an Open vSwitch bridge may be down while the bridge forwards.
  const bool has_wire = is_there(own / "device") || is_there(own / "bonding") ||
                        word_in(own / "iflink") != word_in(own / "ifindex");
  return !has_wire || has_carrier(name);
}

bool are_online(const Site& site, const std::string& kind, const std::string& list) {
  const auto online =
      guestxml::read_cpu_list(word_in(fs::path(site.sysfs) / "devices/system" / kind / "online"));
  return online.empty() || std::ranges::includes(online, guestxml::read_cpu_list(list));
}

bool has_model(const std::string& device) {
  return std::ranges::any_of(kDeviceTypes,
                             [&](const auto& type) { return device.starts_with(type.prefix); });
}

std::optional<std::string> model_of(const Site& site, const std::string& device) {
  for (const auto& type : kDeviceTypes)
    if (device.starts_with(type.prefix))
      return type.model(fs::path(site.sysfs) / "bus", device.substr(type.prefix.size()));
  return std::nullopt;
}

std::vector<std::string> huge_page_offers(const Site& site) {
  constexpr std::string_view kPrefix = "hugepages-";
  const auto sizes = fs::path(site.sysfs) / "kernel/mm/hugepages";
  std::vector<std::string> offers{need::make(need::kDefaultHugePages, default_huge_page_size())};
  for (const auto& name : names_in(sizes)) {
    if (!name.starts_with(kPrefix)) continue;
    const std::uint64_t kib = std::strtoull(name.c_str() + kPrefix.size(), nullptr, 10);
    // Reserved pages count as free until their owner touches them. Surplus pages are made on
    // demand.
    const auto gross = number_in(sizes / name / "free_hugepages") +
                       number_in(sizes / name / "nr_overcommit_hugepages");
    const auto taken =
        number_in(sizes / name / "resv_hugepages") + number_in(sizes / name / "surplus_hugepages");
    if (gross > taken)
      offers.push_back(need::make(need::kFreeHugePages, std::to_string(kib) + "KiB=") +
                       std::to_string((gross - taken) * kib / 1024));
  }
  return offers;
}

}  // namespace wardom::needs
