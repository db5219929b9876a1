#include "libha/config/device_pool_keys.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace wardom {
namespace {

constexpr std::size_t kMaxDeviceWordBytes = 64;

// In `shape`, x is a hexadecimal digit.
bool has_shape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text, shape, [](char c, char wanted) {
    return wanted == 'x' ? std::string_view("0123456789abcdef").find(c) != std::string_view::npos
                         : c == wanted;
  });
}

bool is_usb_port(std::string_view text) {
  return std::ranges::count(text, '-') == 1 && !text.starts_with('-') && !text.ends_with('-') &&
         text.size() <= kMaxDeviceWordBytes &&
         text.find_first_not_of("0123456789-.") == std::string_view::npos;
}

// As sysfs spells it.
std::optional<std::string> device_address(DeviceType type, const std::string& given) {
  auto text = input::lower_case(given);
  if (type == DeviceType::usb) return is_usb_port(text) ? std::optional(text) : std::nullopt;
  if (has_shape(text, "xx:xx.x")) return "0000:" + text;
  if (has_shape(text, "xxxx:xx:xx.x") ||
      (type == DeviceType::mdev && has_shape(text, "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx")))
    return text;
  return std::nullopt;
}

const char* address_help(DeviceType type) {
  if (type == DeviceType::usb) return "give a USB port, such as \"1-4.2\"";
  return type == DeviceType::mdev ? "give a mediated device's UUID, or its parent's PCI address"
                                  : "give a PCI address, such as \"0000:3b:00.0\"";
}

std::optional<std::string> device_model(DeviceType type, const std::string& given) {
  auto text = input::lower_case(given);
  if (type != DeviceType::mdev)
    return has_shape(text, "xxxx:xxxx") ? std::optional(text) : std::nullopt;
  const bool is_type =
      !given.empty() && given.size() <= kMaxDeviceWordBytes && !given.contains(':');
  return is_type ? std::optional(given) : std::nullopt;
}

const char* model_help(DeviceType type, const std::string& given) {
  if (device_address(type, given)) return "that is an address, which belongs in a host's `devices`";
  if (type == DeviceType::mdev) return "give a type of mediated device, such as \"nvidia-63\"";
  return "give VENDOR:PRODUCT as `wardomctl device list` shows it, such as \"10de:2236\"; a type "
         "of "
         "mediated device needs type = \"mdev\"";
}

bool lists_addresses(const std::vector<HostConfig>& hosts, const DevicePool& pool) {
  return std::ranges::any_of(hosts,
                             [&](const auto& host) { return host.devices.contains(pool.name); });
}

bool is_on_host(const DevicePool& pool, const HostConfig& host) {
  return pool.label.empty() || std::ranges::contains(host.labels, pool.label);
}

// On a host that names the addresses of neither. Other overlaps show only on the host.
bool overlap_by_model(const DevicePool& one, const DevicePool& other, const HostConfig& host) {
  return one.type == other.type && is_on_host(one, host) && is_on_host(other, host) &&
         !host.devices.contains(one.name) && !host.devices.contains(other.name) &&
         std::ranges::find_first_of(one.models, other.models) != one.models.end();
}

}  // namespace

void DevicePoolReader::read_tables(toml_text::Section& top, toml_text::Problems& problems) {
  toml_text::each_table(
      top, "device_pool", problems, [this](toml_text::Section& one) { read_pool(one); }, false);
}

void DevicePoolReader::read_pool(toml_text::Section& section) {
  DevicePool pool;
  const auto* name = section.need("name", "\"gpu\"");
  section.name(name, "name", false, pool.name);
  names_.claim(section, name, "name", pool.name, "another device pool");
  pool.type =
      static_cast<DeviceType>(section.word("type", {"pci", "vf", "mdev", "usb"}).value_or(0));
  bool has_wrong_model = false;
  section.strings("models", [&](const toml::node& node, const std::string& given) {
    const auto model = device_model(pool.type, given);
    if (model && pool.models.size() < kMaxPoolModels) return pool.models.push_back(*model);
    has_wrong_model = true;
    section.report(
        node, "models",
        model ? "has more than " + std::to_string(kMaxPoolModels) + " models; split the pool"
              : "has " + toml_text::in_quotes(given) + "; " + model_help(pool.type, given));
  });
  if (has_wrong_model) pool.models.emplace_back(pool.name);  // so that it is not called empty too
  pool.label = section.text(section.get("label"), "label").value_or("");
  if (name == nullptr || pool.name.empty()) return;
  if (pools_.size() == kMaxDevicePools)
    return section.report(
        *name, "name",
        "is one too many; give at most " + std::to_string(kMaxDevicePools) + " device pools");
  places_.push_back(toml_text::place_of(name->source()));
  pools_.push_back(std::move(pool));
}

void DevicePoolReader::read_host(toml_text::Section& section, HostConfig& host,
                                 toml_text::Problems& problems) {
  const auto* node = section.get("devices");
  if (node == nullptr) return;
  if (!node->is_table())
    return section.report(*node, "devices",
                          std::string("is ") + toml_text::type_name(*node) +
                              "; write devices = { POOL = [\"ADDRESS\"] }");
  toml_text::Section lists(*node->as_table(), section.prefix() + "devices.", problems);
  std::vector<std::string> names;
  std::map<std::string, std::string> pool_at;
  for (const auto& pool : pools_) {
    const char* key = names.emplace_back(pool.name).c_str();
    std::vector<std::string> addresses;
    const bool given = lists.strings(key, [&](const toml::node& item, const std::string& text) {
      const auto wrong = [&](const std::string& what) {
        lists.report(item, key, "has " + toml_text::in_quotes(text) + what);
      };
      const auto address = device_address(pool.type, text);
      if (!address) return wrong(std::string("; ") + address_help(pool.type));
      if (addresses.size() == kMaxPoolAddresses)
        return wrong("; give at most " + std::to_string(kMaxPoolAddresses) + " addresses");
      // One card can have mediated devices of several types.
      if (const auto [first, fresh] = pool_at.emplace(*address, pool.name);
          !fresh && first->second != pool.name && pool.type != DeviceType::mdev)
        return wrong(", which pool " + first->second + " has too; put a device into one pool");
      addresses.push_back(*address);
    });
    if (!given) continue;
    host.devices[pool.name] = std::move(addresses);
    if (!is_on_host(pool, host))
      lists.report(*lists.get(key), key,
                   "is a pool of the hosts with the label " + toml_text::in_quotes(pool.label) +
                       "; add that to this host's `labels`");
  }
  for (const auto& [key, value] : *node->as_table()) {
    if (std::ranges::contains(names, key.str())) continue;
    const auto near = nearest(key.str(), names);
    lists.report(toml_text::place_of(key.source()), key.str(),
                 "no [[device_pool]] has this name; " +
                     (near ? "did you mean " + toml_text::in_quotes(*near) + "?" : "add one"));
  }
}

void DevicePoolReader::check(toml_text::Section& top, const std::vector<HostConfig>& hosts) const {
  for (std::size_t i = 0; i < pools_.size(); ++i) {
    const auto& pool = pools_[i];
    const auto report = [&](const std::string& what) {
      top.report(places_[i], "device_pool." + pool.name, what);
    };
    if (pool.models.empty() && !lists_addresses(hosts, pool))
      report("names no device; give it `models`, or add devices = { " + pool.name +
             " = [\"ADDRESS\"] } to each [[host]]");
    if (!pool.label.empty() &&
        std::ranges::none_of(hosts, [&](const auto& host) { return is_on_host(pool, host); }))
      report("has the label " + toml_text::in_quotes(pool.label) +
             ", which no [[host]] has; correct it, or add it to the hosts' `labels`");
    for (std::size_t k = 0; k < i; ++k)
      if (const auto host = std::ranges::find_if(
              hosts, [&](const auto& one) { return overlap_by_model(pool, pools_[k], one); });
          host != hosts.end())
        report("overlaps pool " + pools_[k].name + " on " + host->name +
               ", since both have the same model; remove that from one, or name each pool's " +
               "addresses in that host's `devices`");
  }
}

}  // namespace wardom
