#include "libha/adapters/libvirt/guestxml/host_devices.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <iomanip>
#include <sstream>
#include <utility>

#include "libha/adapters/libvirt/guestxml/document.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::guestxml {
namespace {

constexpr std::size_t kPciFunctions = 8;
constexpr std::array kPciParts{"domain", "bus", "slot", "function"};

using PoolNote = std::map<std::string, PoolSlot>;  // by source_name()

struct PassedDevice {
  pugi::xml_node element;
  DeviceSource source;
  PoolSlot slot{};
  std::size_t number{0};  // of the guest's device
};

bool has_attribute(pugi::xml_node node, const char* attribute, std::string_view value) {
  return node.attribute(attribute).value() == value;
}

std::string hex_digits(std::size_t number, int width) {
  std::ostringstream text;
  text << std::hex << std::setw(width) << std::setfill('0') << number;
  return text.str();
}

// libvirt reads these in any base.
std::size_t number_at(pugi::xml_node node, const char* attribute) {
  return std::strtoul(node.attribute(attribute).value(), nullptr, 0);
}

std::string pci_address_in(pugi::xml_node address) {
  return hex_digits(number_at(address, "domain"), 4) + ":" +
         hex_digits(number_at(address, "bus"), 2) + ":" +
         hex_digits(number_at(address, "slot"), 2) + "." +
         hex_digits(number_at(address, "function"), 1);
}

// `device`: a <hostdev>, an <interface>, or the <actual> of one.
std::optional<DeviceSource> source_of(pugi::xml_node device) {
  const auto source = device.child("source");
  const auto address = source.child("address");
  const bool is_hostdev = device.name() == std::string_view("hostdev");
  if (is_hostdev
          ? has_attribute(device, "type", "pci")
          : has_attribute(device, "type", "hostdev") && has_attribute(address, "type", "pci"))
    return DeviceSource{DeviceBus::pci, pci_address_in(address)};
  if (is_hostdev && has_attribute(device, "type", "mdev")) {
    std::string uuid = address.attribute("uuid").value();
    std::ranges::transform(uuid, uuid.begin(), [](unsigned char c) { return std::tolower(c); });
    return DeviceSource{DeviceBus::mdev, uuid};
  }
  if (!is_hostdev || !has_attribute(device, "type", "usb")) return std::nullopt;
  DeviceSource usb{DeviceBus::usb};
  if (!address.empty())
    usb.address =
        std::to_string(number_at(address, "bus")) +
        (address.attribute("port").empty() ? "." + std::to_string(number_at(address, "device"))
                                           : std::string("-") + address.attribute("port").value());
  if (!source.child("vendor").empty())
    usb.model = hex_digits(number_at(source.child("vendor"), "id"), 4) + ":" +
                hex_digits(number_at(source.child("product"), "id"), 4);
  return usb;
}

std::string source_name(const DeviceSource& source) {
  if (source.bus == DeviceBus::usb) return "usb:" + source.model + "@" + source.address;
  return (source.bus == DeviceBus::pci ? "pci:" : "mdev:") + source.address;
}

DeviceSource placeholder_for(const PassedDevice& device) {
  const auto bus = device.source.bus;
  if (bus == DeviceBus::usb) return {bus, {}, "ffff:" + hex_digits(device.number + 1, 4)};
  if (bus == DeviceBus::mdev)
    return {bus, "ffffffff-0000-0000-0000-" + hex_digits(device.number, 12)};
  return {bus,
          "ffff:" + hex_digits(device.number, 2) + ":00." + hex_digits(device.slot.function, 1)};
}

void write_source(PassedDevice& device, DeviceSource source, bool managed) {
  auto node = device.element.child("source");
  node.remove_children();
  if (!source.model.empty()) {
    const auto colon = source.model.find(':');
    node.append_child("vendor").append_attribute("id") =
        ("0x" + source.model.substr(0, colon)).c_str();
    node.append_child("product").append_attribute("id") =
        ("0x" + source.model.substr(colon + 1)).c_str();
  }
  auto address = source.address.empty() ? pugi::xml_node{} : node.append_child("address");
  if (source.bus == DeviceBus::mdev) {
    address.append_attribute("uuid") = source.address.c_str();
  } else if (source.bus == DeviceBus::usb) {
    const auto dot = source.address.find('.');
    address.append_attribute("bus") = source.address.substr(0, dot).c_str();
    address.append_attribute("device") = source.address.substr(dot + 1).c_str();
  } else {
    if (device.element.name() == std::string_view("interface"))
      address.append_attribute("type") = "pci";
    std::size_t at = 0;
    for (const char* part : kPciParts) {
      const auto end = source.address.find_first_of(":.", at);
      address.append_attribute(part) = ("0x" + source.address.substr(at, end - at)).c_str();
      at = end + 1;
    }
    // libvirt prints an interface's only if it is "yes".
    device.element.remove_attribute("managed");
    device.element.append_attribute("managed") = managed ? "yes" : "no";
  }
  device.source = std::move(source);
}

pugi::xml_node find_pool_note(pugi::xml_node domain) {
  return domain.child("metadata").find_child([](pugi::xml_node element) {
    return !element
                .find_attribute([](pugi::xml_attribute one) {
                  return std::string_view(one.name()).starts_with("xmlns") &&
                         one.value() == std::string_view(kPoolNoteUri);
                })
                .empty();
  });
}

PoolNote read_pool_note(pugi::xml_node domain) {
  std::string text = find_pool_note(domain).attribute("sources").value();
  std::ranges::replace_if(text, [](char c) { return c == '=' || c == '/'; }, ' ');
  std::istringstream words(text);
  PoolNote note;
  std::string source;
  for (PoolSlot slot; words >> source >> slot.pool >> slot.device >> slot.function;)
    if (slot.function < kPciFunctions) note[source] = slot;
  return note;
}

std::string pool_note_text(const std::vector<PassedDevice>& devices) {
  std::string text;
  for (const auto& one : devices)
    text += (text.empty() ? "" : " ") + source_name(one.source) + "=" + one.slot.pool + "/" +
            std::to_string(one.number) + "/" + std::to_string(one.slot.function);
  return text;
}

// Comments stay, since a record may have one (running_disks.cpp). The indentation is made anew, so
// that the result does not depend on it.
Result<pugi::xml_node> load_to_rewrite(pugi::xml_document& doc, const std::string& xml) {
  BOOST_OUTCOME_TRY(const auto domain, load(doc, xml, Keep::everything));
  for (const auto& blank : domain.select_nodes(".//text()[normalize-space() = '']"))
    blank.parent().remove_child(blank.node());
  return domain;
}

std::string printed_with_note(const pugi::xml_document& doc, pugi::xml_node domain,
                              const std::vector<PassedDevice>& devices) {
  domain.child("metadata").remove_child(find_pool_note(domain));
  if (!devices.empty()) {
    auto note = metadata_of(domain).append_child((std::string(kPoolNotePrefix) + ":pools").c_str());
    note.append_attribute((std::string("xmlns:") + kPoolNotePrefix).c_str()) = kPoolNoteUri;
    note.append_attribute("sources") = pool_note_text(devices).c_str();
  }
  std::ostringstream text;
  doc.save(text, "  ",
           pugi::format_indent | pugi::format_no_declaration | pugi::format_attribute_single_quote);
  return text.str();
}

// Numbered in the order of the XML. A guest starts without an optional USB device, so that is of
// no pool.
std::vector<PassedDevice> pooled_devices(pugi::xml_node domain, const FindPool& find_pool) {
  const auto note = read_pool_note(domain);
  std::vector<PassedDevice> devices;
  std::map<std::pair<std::string, std::string>, std::size_t> numbers;
  for (const auto element : domain.child("devices").children()) {
    const auto source = source_of(element);
    if (!source || has_attribute(element.child("source"), "startupPolicy", "optional")) continue;
    const auto noted = note.find(source_name(*source));
    const auto slot =
        find_pool(*source, noted == note.end() ? std::nullopt : std::optional(noted->second));
    if (!slot) continue;
    const auto device = source->bus == DeviceBus::pci ? slot->device : source_name(*source);
    const auto number = numbers.try_emplace({slot->pool, device}, numbers.size()).first->second;
    if (number < need::kMaxGuestDevices) devices.push_back({element, *source, *slot, number});
  }
  return devices;
}

std::optional<PoolSlot> as_noted(const DeviceSource& /*source*/,
                                 const std::optional<PoolSlot>& noted) {
  return noted;
}

// Those that have placeholders.
std::vector<PassedDevice> unbound_devices(pugi::xml_node domain) {
  auto devices = pooled_devices(domain, as_noted);
  const auto is_unbound = [](const PassedDevice& one) {
    return source_name(one.source) == source_name(placeholder_for(one));
  };
  return std::ranges::all_of(devices, is_unbound) ? devices : std::vector<PassedDevice>{};
}

std::vector<DeviceDemand> demands_in(pugi::xml_node domain) {
  std::vector<DeviceDemand> demands;
  for (const auto& one : unbound_devices(domain)) {
    if (one.number == demands.size()) demands.push_back({one.slot.pool, one.source.bus});
    auto& functions = demands[one.number].functions;
    functions = std::max(functions, one.slot.function + 1);
  }
  return demands;
}

}  // namespace

Pooled with_placeholders(const std::string& xml, const FindPool& find_pool) {
  pugi::xml_document doc;
  const auto loaded = load_to_rewrite(doc, xml);
  if (!loaded) return {xml};
  const auto domain = loaded.value();
  auto devices = pooled_devices(domain, find_pool);
  const auto note = find_pool_note(domain);
  if (devices.empty() && note.empty()) return {xml};
  Pooled pooled;
  if (const auto text = pool_note_text(devices); !has_attribute(note, "sources", text))
    pooled.new_note = text.empty() ? "" : "<pools sources='" + text + "'/>";
  for (auto& one : devices) write_source(one, placeholder_for(one), true);
  pooled.record = printed_with_note(doc, domain, devices);
  return pooled;
}

std::string with_noted_placeholders(const std::string& xml) {
  if (!xml.contains(kPoolNoteUri)) return xml;
  return with_placeholders(xml, as_noted).record;
}

std::vector<DeviceDemand> device_demands(const std::string& record) {
  pugi::xml_document doc;
  if (!record.contains(kPoolNoteUri)) return {};
  const auto domain = load(doc, record, Keep::meaning);
  return domain ? demands_in(domain.value()) : std::vector<DeviceDemand>{};
}

std::string with_devices(const std::string& record, const std::vector<ChosenDevice>& chosen) {
  pugi::xml_document doc;
  const auto domain = load_to_rewrite(doc, record);
  if (!domain) return record;
  auto devices = unbound_devices(domain.value());
  for (auto& one : devices)
    if (const auto& device = chosen.at(one.number); !device.functions.empty())
      write_source(one, device.functions.at(one.slot.function), device.managed);
  return printed_with_note(doc, domain.value(), devices);
}

bool is_of_pool(pugi::xml_node device) {
  const auto devices = unbound_devices(device.parent().parent());
  return std::ranges::contains(devices, device, &PassedDevice::element);
}

std::vector<std::string> pool_needs_of(pugi::xml_node domain) {
  std::vector<std::string> needs;
  std::map<std::string, std::size_t> counts;
  for (const auto& demand : demands_in(domain)) {
    ++counts[demand.pool];
    if (demand.functions > 1)
      needs.push_back(
          need::make(need::kFunctions, demand.pool + "/" + std::to_string(demand.functions)));
  }
  for (const auto& [pool, count] : counts)
    needs.push_back(need::make(need::kDevices, pool + "=" + std::to_string(count)));
  return needs;
}

std::map<std::string, std::size_t> interfaces_by_network(const std::string& xml) {
  std::map<std::string, std::size_t> counts;
  pugi::xml_document doc;
  if (const auto domain = load(doc, xml, Keep::meaning))
    for (const auto one : domain.value().child("devices").children("interface"))
      if (has_attribute(one, "type", "network"))
        ++counts[one.child("source").attribute("network").value()];
  return counts;
}

std::optional<RunningGuest> running_guest_in(std::string_view status) {
  pugi::xml_document doc;
  doc.load_buffer(status.data(), status.size());
  const auto domain = doc.child("domstatus").child("domain");
  const auto uuid = parse_bits(domain.child_value("uuid"));
  if (!uuid) return std::nullopt;
  RunningGuest running{GuestId{*uuid}, domain.child_value("name")};
  for (const auto element : domain.child("devices").children())
    for (const auto device : {element, element.child("actual")})
      if (const auto source = source_of(device);
          source && !has_attribute(device.child("source"), "missing", "yes"))
        running.devices.push_back(*source);
  return running;
}

std::optional<FunctionNetwork> function_network_in(std::string_view status) {
  pugi::xml_document doc;
  doc.load_buffer(status.data(), status.size());
  const auto network = doc.child("networkstatus").child("network");
  FunctionNetwork found{network.child_value("name")};
  for (const auto address : network.child("forward").children("address"))
    found.functions.push_back(pci_address_in(address));
  if (!has_attribute(network.child("forward"), "mode", "hostdev") || found.functions.empty())
    return std::nullopt;
  return found;
}

}  // namespace wardom::guestxml
