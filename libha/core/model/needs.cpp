#include "libha/core/model/needs.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "libha/core/model/device_needs.hpp"

namespace wardom::need {
namespace {

constexpr std::array kKindsOfXml{kAccelerator, kMachine, kCpuModel, kNetwork, kInterface, kPool,
                                 kStore,       kDisk,    kRest,     kDevices, kFunctions};

bool is_of_xml(const std::string& need) {
  return need != kSuspendedForOld &&
         std::ranges::any_of(kKindsOfXml, [&](auto kind) { return need.starts_with(kind); });
}

}  // namespace

std::string make(std::string_view kind, std::string_view name) {
  return std::string(kind).append(name);
}

std::vector<std::string> names(const Needs& needs, std::string_view kind) {
  std::vector<std::string> found;
  for (const auto& need : needs)
    if (need.starts_with(kind)) found.push_back(need.substr(kind.size()));
  return found;
}

bool has_kind(const Needs& needs, std::string_view kind) {
  return std::ranges::any_of(needs, [&](const auto& need) { return need.starts_with(kind); });
}

Amounts amounts(const std::vector<std::string>& words, std::string_view kind) {
  Amounts found;
  for (const auto& name : names(words, kind)) {
    const auto equals = name.rfind('=');
    if (equals == std::string::npos) continue;
    std::uint64_t mib = 0;
    std::from_chars(name.data() + equals + 1, name.data() + name.size(), mib);
    found[name.substr(0, equals)] += mib;
  }
  return found;
}

Needs fit(const Needs& wanted, GuestId guest) {
  std::set<std::string> kept(wanted.begin(), wanted.end());
  const auto fits = [](const std::string& need) { return need.size() <= kMaxOfferBytes; };
  if (kept.size() > kMaxNeeds || !std::ranges::all_of(kept, fits)) {
    kept = {make(kRest, to_uuid(guest))};
    for (const auto& need : wanted)
      if (fits(need) && kept.size() < kMaxNeeds) kept.insert(need);
    const auto is_store = [](const std::string& need) { return need.starts_with(kFenceable); };
    const auto is_lost = [&](const auto& need) { return is_store(need) && !kept.contains(need); };
    if (std::ranges::any_of(wanted, is_lost)) std::erase_if(kept, is_store);
  }
  return {kept.begin(), kept.end()};
}

Needs carry_over(const Needs& recorded, const Needs& of_xml, GuestId guest) {
  if (!has_kind(recorded, kChecked)) return of_xml;
  Needs wanted;
  for (const auto& need : recorded)
    if (!is_of_xml(need) && !need.starts_with(kFenceable)) wanted.push_back(need);
  const bool compares_cpu = has_kind(recorded, kCpu);
  for (const auto& need : of_xml)
    if (!compares_cpu || !need.starts_with(kCpuModel)) wanted.push_back(need);
  return fit(wanted, guest);
}

std::optional<HostDevice> host_device(const std::string& need) {
  const auto equals = need.find('=');
  if (!need.starts_with(kHostDevice) || equals == std::string::npos) return std::nullopt;
  return HostDevice{need.substr(kHostDevice.size(), equals - kHostDevice.size()),
                    need.substr(equals + 1)};
}

bool suspended_on(const Needs& needs, HostId host) {
  return std::ranges::any_of(needs, [&](const std::string& need) {
    return need.starts_with(kSuspended) && need != make(kSuspended, std::to_string(host.value));
  });
}

// With kRest, some of its stores may have been left out.
bool is_within(const Needs& needs, const StorageFence& fence) {
  const auto stores = names(needs, kFenceable);
  return !stores.empty() && (stores.size() == 1 || !has_kind(needs, kRest)) &&
         std::ranges::all_of(stores, [&](const auto& store) { return fence.has_store(store); });
}

bool is_storage(const std::string& need) {
  return need.starts_with(kStore) || need.starts_with(kPool) || need.starts_with(kDisk);
}

bool misses_storage(const Needs& needs, const std::vector<std::string>& missing) {
  return std::ranges::any_of(needs, [&](const std::string& need) {
    return is_storage(need) && std::ranges::binary_search(missing, need);
  });
}

bool reaches_stores(const std::vector<std::string>& offers, GuestId guest) {
  return std::ranges::binary_search(offers, make(kReaches, to_uuid(guest)));
}

std::optional<HugePages> free_huge_pages(const std::vector<std::string>& offers) {
  if (!has_kind(offers, kDefaultHugePages)) return std::nullopt;
  return amounts(offers, kFreeHugePages);
}

HugePages huge_pages(const Needs& needs, const std::vector<std::string>& offers) {
  auto pages = amounts(needs, kHugePages);
  const auto unsized = pages.find("default");
  if (unsized == pages.end()) return pages;
  if (const auto size = names(offers, kDefaultHugePages); !size.empty()) {
    const auto mib = unsized->second;
    pages.erase(unsized);
    pages[size.front()] += mib;
  }
  return pages;
}

std::string lack_text(const std::string& need, const std::string& guest_name) {
  const auto name = need.substr(need.find(':') + 1);
  if (need.starts_with(kShared)) return "does not have " + name + " mounted from shared storage";
  if (const auto colon = name.find(':'); need.starts_with(kMounted))
    return "does not have " + name.substr(colon + 1) + " on a mount of " + name.substr(0, colon);
  if (need.starts_with(kState)) return "does not see its TPM state or NVRAM " + name;
  if (need.starts_with(kNewState)) return "has no folder for its TPM state or NVRAM " + name;
  if (need.starts_with(kName)) return "has another guest called " + guest_name;
  if (need.starts_with(kCpu))
    return "cannot provide its CPU (" + name.substr(0, name.find('/')) + "), says libvirt";
  if (need.starts_with(kStore)) return "gets no answer from the store " + name;
  if (need.starts_with(kCeph)) return "cannot open Ceph's cluster/pool/user " + name;
  if (need.starts_with(kDrbd)) return "has no usable copy of DRBD resource " + name;
  if (is_pool_key(need))
    return (need.ends_with("=1") ? "has no usable device in " : "has too few usable devices in ") +
           pool_text(need);
  if (const auto slash = name.find('/'); need.starts_with(kFunctions))
    return "has no pool " + name.substr(0, slash) + " whose devices all have " +
           name.substr(slash + 1) + " PCI functions";
  if (const auto device = host_device(need))
    return device->model == kUnseenModel
               ? "cannot match " + device->name + ", which the guest's own host did not have"
               : "has no device " + device->model + " at " + device->name;
  if (need.starts_with(kSameDevice))
    return "has another device at " + name.substr(name.find('=') + 1) +
           " (if it was replaced, unprotect the guest and protect it again; if any will do, " +
           "add --waive identity:" + name.substr(name.find('=') + 1) + ")";
  if (need.starts_with(kRest)) return "lacks something that it needs; `wardomctl guest check`";
  return "has no " + need;
}

}  // namespace wardom::need
