#include "libha/features/guests/devices/device_binder.hpp"

#include <algorithm>
#include <boost/outcome/try.hpp>
#include <filesystem>

#include "libha/base/proc/process.hpp"

namespace wardom::devices {
namespace {

// What `parse` finds in those status files of the folder that speak of a host's device.
template <class Found>
std::vector<Found> parse_status_files(const std::string& folder,
                                      std::optional<Found> (*parse)(std::string_view)) {
  std::vector<Found> all;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (at->path().extension() != ".xml") continue;
    const auto text = proc::read_file(at->path()).value_or("");
    if (auto found = !text.contains("hostdev") ? std::nullopt : parse(text))
      all.push_back(std::move(*found));
  }
  std::ranges::sort(all, {}, &Found::name);
  return all;
}

std::string key_for(const guestxml::DeviceDemand& demand) {
  return need::make(need::kDevices, demand.pool);
}

// The key of a network of virtual functions, for each of the guest's interfaces on one.
std::vector<std::string> function_demands(const std::string& folder, const std::string& record) {
  std::vector<std::string> keys;
  for (const auto& network : function_networks(folder))
    keys.insert(keys.end(), guestxml::interfaces_by_network(record)[network.name],
                need::make(need::kVirtualFunctions, network.name));
  return keys;
}

}  // namespace

std::vector<guestxml::FunctionNetwork> function_networks(const std::string& folder) {
  return parse_status_files(folder, guestxml::function_network_in);
}

bool DeviceBinder::has_pools() const {
  return !pools_.empty() || !function_networks(files_.networks).empty();
}

DeviceTable DeviceBinder::look() const {
  return {pools_, scan_devices(files_.sysfs),
          parse_status_files(files_.guests, guestxml::running_guest_in),
          function_networks(files_.networks)};
}

guestxml::Pooled DeviceBinder::to_record(const std::string& definition) const {
  const bool has_note = definition.contains(guestxml::kPoolNoteUri);
  if (!has_note && (pools_.empty() || !definition.contains("hostdev"))) return {definition};
  return look().to_record(definition);
}

// The look is under the lock, so that a start which ends meanwhile shows in one or the other.
Result<std::string> DeviceBinder::begin_start(GuestId guest, const std::string& record) {
  const auto demands = guestxml::device_demands(record);
  const auto functions = function_demands(files_.networks, record);
  if (demands.empty() && functions.empty()) return record;
  const std::lock_guard lock(mutex_);
  starting_.erase(guest);
  std::set<std::string> taken;
  for (const auto& [other, addresses] : starting_) taken.insert(addresses.begin(), addresses.end());
  const auto of_others = taken;
  const auto table = look();
  std::vector<guestxml::ChosenDevice> chosen;
  for (const auto& demand : demands) {
    BOOST_OUTCOME_TRY(auto choice, table.choose(guest, key_for(demand), demand, taken, failures_));
    taken.insert(choice.address);
    chosen.push_back(std::move(choice.device));
  }
  // libvirt chooses these, and would go on to one that the host uses.
  for (const auto& key : functions) {
    BOOST_OUTCOME_TRY(const auto choice, table.choose(guest, key, {}, taken));
    taken.insert(choice.address);
  }
  std::erase_if(taken, [&](const std::string& one) { return of_others.contains(one); });
  starting_[guest] = std::move(taken);
  return demands.empty() ? record : guestxml::with_devices(record, chosen);
}

void DeviceBinder::end_start(GuestId guest, bool has_started) {
  const std::lock_guard lock(mutex_);
  for (const auto& address : starting_[guest])
    failures_[address] = has_started ? 0 : failures_[address] + 1;
  starting_.erase(guest);
}

std::string DeviceBinder::to_define(GuestId guest, const std::string& record) const {
  const auto demands = guestxml::device_demands(record);
  if (demands.empty()) return record;
  const auto table = look();
  std::set<std::string> taken;
  std::vector<guestxml::ChosenDevice> chosen;
  for (const auto& demand : demands) {
    const auto choice = table.choose(guest, key_for(demand), demand, taken);
    if (choice) taken.insert(choice.value().address);
    chosen.push_back(choice ? choice.value().device : guestxml::ChosenDevice{});
  }
  return guestxml::with_devices(record, chosen);
}

}  // namespace wardom::devices
