#include "libha/features/guests/devices/device_table.hpp"

#include <algorithm>
#include <utility>

#include "libha/adapters/libvirt/guestxml/guest_xml.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/model/device_needs.hpp"

namespace wardom::devices {
namespace {

using guestxml::DeviceBus;
using Words = std::vector<std::string>;

bool has_word(const Words& words, const std::string& word) {
  return std::ranges::contains(words, word);
}

bool share_a_word(const Words& one, const Words& other) {
  return std::ranges::find_first_of(one, other) != one.end();
}

DeviceBus bus_of(DeviceType type) {
  if (type == DeviceType::usb) return DeviceBus::usb;
  return type == DeviceType::mdev ? DeviceBus::mdev : DeviceBus::pci;
}

// A virtual function or a mediated device is also named by its parent.
bool belongs_to(const HostDevice& device, const HostPool& pool) {
  if (!pool.is_here || device.bus != bus_of(pool.type) ||
      (pool.type == DeviceType::vf && device.parent.empty()))
    return false;
  const bool by_parent = pool.type != DeviceType::pci;
  const bool has_model = share_a_word(pool.models, device.models) ||
                         (by_parent && has_word(pool.models, device.parent_model));
  // A virtual function may have the model of its card.
  if (!pool.addresses) return has_model && (by_parent || device.parent.empty());
  return (has_model || pool.models.empty()) &&
         (share_a_word(*pool.addresses, device.addresses) ||
          (by_parent && has_word(*pool.addresses, device.parent)));
}

std::string key_of(const HostPool& pool) { return need::make(need::kDevices, pool.name); }

}  // namespace

std::vector<HostPool> pools_of(const Config& config, const HostConfig& host) {
  std::vector<HostPool> pools;
  for (const auto& pool : config.device_pools) {
    auto& own =
        pools.emplace_back(HostPool{pool, pool.label.empty() || has_word(host.labels, pool.label)});
    if (const auto listed = host.devices.find(pool.name); listed != host.devices.end())
      own.addresses = listed->second;
    if (own.addresses && own.addresses->empty()) own.is_here = false;
  }
  return pools;
}

std::string DeviceRow::obstacle() const {
  if (!network_fault.empty()) return network_fault;
  if (!device.refusal.empty()) return device.refusal;
  if (pools.size() > 1)
    return "is in both " + need::pool_text(pools[0]) + " and " + need::pool_text(pools[1]);
  if (!device.host_use.empty()) return device.host_use;
  return device.is_open && !user ? "is open in a program of the host" : "";
}

bool DeviceRow::serves(const std::string& key) const {
  return has_word(pools, key) &&
         (key.starts_with(need::kVirtualFunctions) ? network_fault : obstacle()).empty();
}

DeviceTable::DeviceTable(std::vector<HostPool> pools, std::vector<HostDevice> devices,
                         const std::vector<guestxml::RunningGuest>& guests,
                         const std::vector<guestxml::FunctionNetwork>& networks)
    : pools_(std::move(pools)) {
  for (auto& device : devices) rows_.push_back({std::move(device)});
  for (const auto& pool : pools_) {
    if (pool.is_here) keys_.push_back(key_of(pool));
    for (auto& row : rows_)
      if (belongs_to(row.device, pool)) row.pools.push_back(key_of(pool));
  }
  for (const auto& network : networks) {
    keys_.push_back(need::make(need::kVirtualFunctions, network.name));
    // libvirt takes the first function that no guest has, also from the host. An interface that is
    // only up does not count as used here: NetworkManager brings all up.
    std::string fault;
    for (const auto& address : network.functions) {
      const auto at = row_of({DeviceBus::pci, address});
      if (!at) continue;
      auto& row = rows_[*at];
      const auto own = row.device.is_configured ? row.device.host_use : row.device.refusal;
      row.pools.push_back(keys_.back());
      row.network_fault = own.empty() ? fault : own;
      if (fault.empty() && !own.empty()) fault = "comes after " + address + " in its network";
    }
  }
  for (const auto& guest : guests)
    for (const auto& source : guest.devices)
      if (const auto row = row_of(source)) rows_[*row].user = {guest.guest, guest.name};
}

// A USB device that was plugged in again has another address.
std::optional<std::size_t> DeviceTable::row_of(const guestxml::DeviceSource& source) const {
  std::vector<std::size_t> of_its_model;
  for (std::size_t at = 0; at < rows_.size(); ++at) {
    const auto& device = rows_[at].device;
    if (device.bus != source.bus) continue;
    const bool has_model = has_word(device.models, source.model);
    if (source.bus == DeviceBus::usb
            ? (device.usb_address == source.address || device.addresses[0] == source.address) &&
                  (has_model || source.model.empty())
            : has_word(device.addresses, source.address))
      return at;
    if (has_model) of_its_model.push_back(at);
  }
  return of_its_model.size() == 1 ? std::optional(of_its_model.front()) : std::nullopt;
}

std::string DeviceTable::why_empty(const std::string& key) const {
  Words reasons;
  for (const auto& row : rows_) {
    if (row.serves(key)) return {};
    if (has_word(row.pools, key)) reasons.push_back(row.device.addresses[0] + " " + row.obstacle());
  }
  return reasons.empty() ? "none has its models or addresses" : some_names(reasons, 2);
}

std::vector<std::string> DeviceTable::offers(const std::map<GuestId, need::Needs>& counted) const {
  Words offers;
  for (const auto& key : keys_) {
    std::map<GuestId, std::uint64_t> allowance;
    for (const auto& [guest, needs] : counted) allowance[guest] = need::devices_of(needs)[key];
    std::uint64_t count = 0;
    std::optional<std::size_t> functions;
    for (const auto& row : rows_) {
      if (!row.serves(key)) continue;
      functions =
          std::min(functions.value_or(row.device.addresses.size()), row.device.addresses.size());
      if (row.user && allowance[row.user->guest] == 0) continue;
      if (row.user) --allowance[row.user->guest];
      ++count;
    }
    offers.push_back(need::device_offer(key, count));
    for (std::size_t least = 2; least <= functions.value_or(0); ++least)
      offers.push_back(need::make(need::kFunctions,
                                  key.substr(key.find(':') + 1) + "/" + std::to_string(least)));
  }
  if (!offers.empty()) offers.emplace_back(need::kFunctions);
  return offers;
}

guestxml::Pooled DeviceTable::to_record(const std::string& definition) const {
  const auto summary = guestxml::summarize(definition);
  if (!summary) return {definition};
  return guestxml::with_placeholders(definition, [&](const auto& source, const auto& noted) {
    return find_pool(summary.value().uuid, source, noted);
  });
}

// The note counts for a device that is absent or may have been replaced. It does not if its pool
// was renamed, or the device that the guest runs with was put into another one.
std::optional<guestxml::PoolSlot> DeviceTable::find_pool(
    GuestId guest, const guestxml::DeviceSource& source,
    const std::optional<guestxml::PoolSlot>& noted) const {
  const bool note_holds = noted && std::ranges::contains(pools_, noted->pool, &HostPool::name);
  const auto at = row_of(source);
  if (!at) {
    const auto by_model = std::ranges::find_if(pools_, [&](const HostPool& pool) {
      return pool.type == DeviceType::usb && has_word(pool.models, source.model);
    });
    return note_holds || by_model == pools_.end() ? noted : guestxml::PoolSlot{by_model->name};
  }
  const auto& row = rows_[*at];
  const auto& addresses = row.device.addresses;
  const bool is_pooled = row.pools.size() == 1 && row.pools[0].starts_with(need::kDevices) &&
                         row.device.refusal.empty();
  if (!is_pooled) return note_holds ? noted : std::nullopt;
  const auto function = std::ranges::find(addresses, source.address);
  return guestxml::PoolSlot{
      note_holds && !(row.user && row.user->guest == guest)
          ? noted->pool
          : row.pools[0].substr(need::kDevices.size()),
      addresses[0],
      function == addresses.end() ? 0 : static_cast<std::size_t>(function - addresses.begin())};
}

// Releasing a device would also end a `driverctl` override, and give it to the host's driver.
guestxml::ChosenDevice DeviceTable::sources_of(const HostDevice& device) const {
  guestxml::ChosenDevice chosen{.managed = !device.has_vfio_driver};
  for (const auto& address : device.addresses) chosen.functions.push_back({device.bus, address});
  if (device.bus != DeviceBus::usb) return chosen;
  const bool is_unique = row_of({device.bus, {}, device.models[0]}).has_value();
  return {{{device.bus, is_unique ? "" : device.usb_address, device.models[0]}}};
}

Result<DeviceTable::Choice> DeviceTable::choose(GuestId guest, const std::string& key,
                                                const guestxml::DeviceDemand& demand,
                                                const std::set<std::string>& taken,
                                                const Failures& failures) const {
  const auto no = "its host has no free device in " + need::pool_text(key) + ": ";
  if (!has_word(keys_, key)) return failure(no + "wardom.toml gives it no such pool");
  if (const auto why = why_empty(key); !why.empty()) return failure(no + why);
  Words reasons;
  std::vector<const HostDevice*> free;
  for (const auto& row : rows_) {
    if (!row.serves(key)) continue;
    const auto& address = row.device.addresses[0];
    if (row.device.bus != demand.bus || row.device.addresses.size() < demand.functions)
      reasons.push_back(address + " is not of the kind that the guest has had");
    else if (row.user && row.user->guest != guest)
      reasons.push_back(address + " is used by " + row.user->name);
    else if (taken.contains(address))
      reasons.push_back(address + " is given to a guest that starts");
    else
      free.push_back(&row.device);
  }
  if (free.empty()) return failure(no + some_names(reasons, 3));
  const auto* best = std::ranges::min(free, {}, [&](const HostDevice* one) {
    const auto found = failures.find(one->addresses[0]);
    return found == failures.end() ? 0 : found->second;
  });
  return Choice{best->addresses[0], sources_of(*best)};
}

}  // namespace wardom::devices
