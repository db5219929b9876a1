#include "libha/adapters/libvirt/host_offers.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "libha/core/model/records.hpp"
#include "libha/adapters/libvirt/guestxml/host_xml.hpp"
#include "libha/adapters/libvirt/handles.hpp"

namespace wardom::libvirt {
namespace {

constexpr const char* kInterfaces = "/sys/class/net";

using Offers = std::vector<std::string>;

// Names of active networks or pools; nothing where libvirt does not tell.
template <class Object>
Offers names_of(const char* kind, virConnectPtr conn,
                int (*list_all)(virConnectPtr, Object***, unsigned), unsigned active,
                const char* (*name)(Object*), int (*free)(Object*)) {
  Object** list = nullptr;
  int count = list_all(conn, &list, active);
  if (count < 0 && last_fault().code != VIR_ERR_NO_SUPPORT && virConnectIsAlive(conn) == 1)
    if (const Connect fresh = connect_again(conn)) count = list_all(fresh.get(), &list, active);
  if (count < 0) return {};
  Offers offers{std::string(kind) + ":"};
  for (int i = 0; i < count; ++i) {
    offers.push_back(std::string(kind) + ":" + name(list[i]));
    free(list[i]);
  }
  std::free(list);  // NOLINT: libvirt allocates it so
  return offers;
}

// All but the guests' own ends, which come and go with them.
Offers interfaces() {
  std::error_code wrong;
  Offers offers{"interface:"};
  for (const auto& entry : std::filesystem::directory_iterator(kInterfaces, wrong))
    if (std::error_code ignored; !std::filesystem::exists(entry.path() / "tun_flags", ignored))
      offers.push_back("interface:" + entry.path().filename().string());
  return wrong ? Offers{} : offers;
}

}  // namespace

std::vector<std::string> look_at_host(virConnectPtr conn) {
  Offers all;
  // What is large beyond measure says nothing, rather than something false.
  const auto add = [&](Offers some) {
    std::sort(some.begin(), some.end());
    some.erase(std::unique(some.begin(), some.end()), some.end());
    const bool sane = std::all_of(some.begin(), some.end(), [](const std::string& one) {
      return one.size() <= kMaxOfferBytes;
    });
    if (sane && all.size() + some.size() <= kMaxOffers)
      all.insert(all.end(), some.begin(), some.end());
  };
  if (const CText xml(virConnectGetCapabilities(conn)); xml)
    add(guestxml::offers_of_host(xml.get()));
  if (const CText xml(virConnectGetDomainCapabilities(conn, nullptr, nullptr, nullptr, "kvm", 0));
      xml)
    add(guestxml::cpus_of_host(xml.get()));
  add(names_of("network", conn, virConnectListAllNetworks, VIR_CONNECT_LIST_NETWORKS_ACTIVE,
               virNetworkGetName, virNetworkFree));
  add(names_of("pool", conn, virConnectListAllStoragePools, VIR_CONNECT_LIST_STORAGE_POOLS_ACTIVE,
               virStoragePoolGetName, virStoragePoolFree));
  add(interfaces());
  std::sort(all.begin(), all.end());
  return all;
}

}  // namespace wardom::libvirt
