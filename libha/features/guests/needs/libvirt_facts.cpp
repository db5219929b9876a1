#include "libha/features/guests/needs/libvirt_facts.hpp"

#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>
#include <sodium.h>

#include <array>
#include <atomic>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <mutex>
#include <sstream>

#include "libha/base/proc/process.hpp"
#include "libha/base/proc/within.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::needs {
namespace {

// Each may occupy one of libvirtd's workers.
constexpr int kMaxOpenExchanges = 4;
std::atomic<int> open_exchanges{0};

template <auto kFree, class Object>
auto owned(Object* object) {
  const auto release = [](Object* one) { kFree(one); };
  return std::unique_ptr<Object, decltype(release)>(object, release);
}

std::string text_of(char* text) {
  std::string copy = text == nullptr ? "" : text;
  std::free(text);
  return copy;
}

const char* or_null(const std::string& text) { return text.empty() ? nullptr : text.c_str(); }

// `question` gets a null connection where no libvirtd runs. nullopt: no answer in time.
template <class Question>
auto exchange(const Site& site, bool read_only, Question question)
    -> std::optional<decltype(question(nullptr))> {
  static std::once_flag quiet;
  std::call_once(quiet, [] { virSetErrorFunc(nullptr, [](void*, virErrorPtr) {}); });
  if (++open_exchanges > kMaxOpenExchanges) {
    --open_exchanges;
    return std::nullopt;
  }
  return proc::within(
      site.timeout, [uri = site.libvirt_uri, read_only, question = std::move(question)] {
        auto connection = owned<virConnectClose>(read_only ? virConnectOpenReadOnly(uri.c_str())
                                                           : virConnectOpen(uri.c_str()));
        auto answer = question(connection.get());
        connection.reset();
        --open_exchanges;
        return answer;
      });
}

class NeedFinder {
 public:
  explicit NeedFinder(virConnectPtr connection) : connection_(connection) {}

  LibvirtAnswers find(const std::vector<Wanted>& all) && {
    for (const auto& wanted : all)
      if (lacks(wanted)) answers_.lacking.insert(wanted.need);
    return std::move(answers_);
  }

 private:
  bool lacks(const Wanted& wanted) {
    const auto& need = wanted.need;
    const auto name = need.substr(need.find(':') + 1);
    if (need.starts_with(need::kName)) return has_namesake(wanted.guest_name, name);
    if (need.starts_with(need::kCpu)) return lacks_cpu(wanted.cpu);
    if (need.starts_with(need::kSecret)) return lacks_secret(name);
    if (need.starts_with(need::kSupport)) return lacks_support(name);
    if (need.starts_with(need::kNetwork)) return lacks_network(need, name);
    if (need.starts_with(need::kVolume)) return lacks_volume(need, name);
    if (!need.starts_with(need::kFilter)) return false;
    return !owned<virNWFilterFree>(virNWFilterLookupByName(connection_, name.c_str())) &&
           virGetLastErrorCode() == VIR_ERR_NO_NWFILTER;
  }

  bool has_namesake(const std::string& name, const std::string& uuid) {
    if (!guests_) {
      guests_.emplace();
      virDomainPtr* list = nullptr;
      const int count = virConnectListAllDomains(connection_, &list, 0);
      for (int i = 0; i < count; ++i) {
        std::array<char, VIR_UUID_STRING_BUFLEN> id{};
        virDomainGetUUIDString(list[i], id.data());
        (*guests_)[virDomainGetName(list[i])] = id.data();
        virDomainFree(list[i]);
      }
      std::free(static_cast<void*>(list));
    }
    const auto found = guests_->find(name);
    return found != guests_->end() && found->second != uuid;
  }

  bool lacks_cpu(const guestxml::CpuDefinition& cpu) {
    if (cpu.xml.empty()) return false;
    const int result = virConnectCompareHypervisorCPU(connection_, or_null(cpu.emulator),
                                                      or_null(cpu.arch), or_null(cpu.machine),
                                                      cpu.accelerator.c_str(), cpu.xml.c_str(), 0);
    if (result != VIR_CPU_COMPARE_ERROR) return result == VIR_CPU_COMPARE_INCOMPATIBLE;
    // A model or feature that this libvirt does not know has no error code of its own.
    return std::strstr(virGetLastErrorMessage(), "Unknown CPU") != nullptr;
  }

  // A private secret does not tell whether it has a value.
  bool lacks_secret(const std::string& id) {
    auto secret = owned<virSecretFree>(virSecretLookupByUUIDString(connection_, id.c_str()));
    bool unknown = false;
    for (const int usage :
         {VIR_SECRET_USAGE_TYPE_VOLUME, VIR_SECRET_USAGE_TYPE_CEPH, VIR_SECRET_USAGE_TYPE_ISCSI,
          VIR_SECRET_USAGE_TYPE_TLS, VIR_SECRET_USAGE_TYPE_VTPM}) {
      if (secret) break;
      secret.reset(virSecretLookupByUsage(connection_, usage, id.c_str()));
      unknown = unknown || (!secret && virGetLastErrorCode() != VIR_ERR_NO_SECRET);
    }
    if (!secret) return !unknown;
    std::size_t size = 0;
    auto* value = virSecretGetValue(secret.get(), &size, 0);
    if (value == nullptr) return virGetLastErrorCode() == VIR_ERR_NO_SECRET;
    explicit_bzero(value, size);
    std::free(value);
    return false;
  }

  bool lacks_support(const std::string& name) {
    std::istringstream parts(name);
    std::string what, type, arch, machine;
    for (auto* part : {&what, &type, &arch, &machine}) std::getline(parts, *part, '/');
    const auto capabilities = text_of(virConnectGetDomainCapabilities(
        connection_, nullptr, or_null(arch), or_null(machine), or_null(type), 0));
    return !guestxml::host_supports(capabilities, what).value_or(true);
  }

  bool lacks_network(const std::string& need, const std::string& name) {
    const auto network = owned<virNetworkFree>(virNetworkLookupByName(connection_, name.c_str()));
    if (!network) return virGetLastErrorCode() == VIR_ERR_NO_NETWORK;
    if (virNetworkIsActive(network.get()) == 0) return true;
    if (auto bridge = text_of(virNetworkGetBridgeName(network.get())); !bridge.empty())
      answers_.bridges[need] = std::move(bridge);
    return false;
  }

  // By its file: libvirt knows a volume that another host has made only after a refresh.
  bool lacks_volume(const std::string& need, const std::string& name) {
    const auto slash = name.find('/');
    const auto [known, fresh] = folders_.try_emplace(name.substr(0, slash));
    if (fresh) known->second = folder_of(known->first);
    if (!known->second) return true;
    if (!known->second->empty()) answers_.paths[need] = *known->second + name.substr(slash);
    return false;
  }

  // nullopt: no such pool is active.
  std::optional<std::string> folder_of(const std::string& name) {
    const auto pool =
        owned<virStoragePoolFree>(virStoragePoolLookupByName(connection_, name.c_str()));
    if (pool ? virStoragePoolIsActive(pool.get()) == 0
             : virGetLastErrorCode() == VIR_ERR_NO_STORAGE_POOL)
      return std::nullopt;
    const auto read = guestxml::read_pool(text_of(virStoragePoolGetXMLDesc(pool.get(), 0)));
    return read ? read->folder : std::string();
  }

  virConnectPtr connection_;
  LibvirtAnswers answers_;
  std::optional<std::map<std::string, std::string>> guests_;  // UUID by name
  std::map<std::string, std::optional<std::string>> folders_;
};

}  // namespace

LibvirtState ask_state(const Site& site) {
  const auto question = [](virConnectPtr connection) {
    const int count = connection == nullptr ? -1 : virConnectNumOfDomains(connection);
    LibvirtState state{true, count < 0 ? virGetLastErrorMessage() : "", count};
    if (count >= 0 && virConnectGetLibVersion(connection, &state.libvirt_version) == 0)
      virConnectGetVersion(connection, &state.qemu_version);
    return state;
  };
  return exchange(site, true, question).value_or(LibvirtState{});
}

PoolAnswer ask_pool(const Site& site, const std::string& name) {
  const auto question = [name, folder = site.pool_files](virConnectPtr connection) -> PoolAnswer {
    if (connection != nullptr) {
      const auto pool =
          owned<virStoragePoolFree>(virStoragePoolLookupByName(connection, name.c_str()));
      if (pool)
        if (auto read = guestxml::read_pool(text_of(virStoragePoolGetXMLDesc(pool.get(), 0))))
          return {true, std::move(read)};
      if (virGetLastErrorCode() == VIR_ERR_NO_STORAGE_POOL) return {true, std::nullopt};
    }
    auto read = guestxml::read_pool(proc::read_file(folder + "/" + name + ".xml").value_or(""));
    return {read.has_value(), std::move(read)};
  };
  return exchange(site, true, question).value_or(PoolAnswer{});
}

std::string ask_volume_path(const Site& site, const std::string& pool, const std::string& volume) {
  const auto question = [pool, volume](virConnectPtr connection) -> std::string {
    const auto in = owned<virStoragePoolFree>(virStoragePoolLookupByName(connection, pool.c_str()));
    const auto found =
        owned<virStorageVolFree>(virStorageVolLookupByName(in.get(), volume.c_str()));
    return found ? text_of(virStorageVolGetPath(found.get())) : "";
  };
  return exchange(site, true, question).value_or("");
}

std::optional<guestxml::Backing> ask_backing(const Site& site, const std::string& path) {
  const auto question = [path](virConnectPtr connection) -> std::optional<guestxml::Backing> {
    const auto volume =
        owned<virStorageVolFree>(virStorageVolLookupByPath(connection, path.c_str()));
    const auto xml = volume ? text_of(virStorageVolGetXMLDesc(volume.get(), 0)) : "";
    // Of a logical volume libvirt does not read the image's header.
    if (!xml.contains("'qcow2'")) return std::nullopt;
    return guestxml::backing_of_volume(xml);
  };
  return exchange(site, true, question).value_or(std::nullopt);
}

Result<std::string> ask_ceph_key(const Site& site, const std::string& secret) {
  const auto question = [secret](virConnectPtr connection) -> std::string {
    if (connection == nullptr) return {};
    auto found = owned<virSecretFree>(virSecretLookupByUUIDString(connection, secret.c_str()));
    if (!found)
      found.reset(virSecretLookupByUsage(connection, VIR_SECRET_USAGE_TYPE_CEPH, secret.c_str()));
    std::size_t size = 0;
    auto* value = found ? virSecretGetValue(found.get(), &size, 0) : nullptr;
    if (value == nullptr) return {};
    std::string key(sodium_base64_encoded_len(size, sodium_base64_VARIANT_ORIGINAL), '\0');
    sodium_bin2base64(key.data(), key.size(), value, size, sodium_base64_VARIANT_ORIGINAL);
    key.pop_back();  // its NUL
    std::free(value);
    return key;
  };
  auto key = exchange(site, false, question).value_or("");
  if (!key.empty()) return key;
  return failure("libvirt does not give the value of secret " + secret +
                 ", which must be defined, and not private");
}

LibvirtAnswers ask_needs(const Site& site, const std::vector<Wanted>& wanted) {
  const auto question = [wanted](virConnectPtr connection) {
    return connection == nullptr ? LibvirtAnswers{} : NeedFinder(connection).find(wanted);
  };
  return exchange(site, false, question).value_or(LibvirtAnswers{});
}

LibvirtAnswers ask_needs(virConnectPtr connection, const std::vector<Wanted>& wanted) {
  return NeedFinder(connection).find(wanted);
}

}  // namespace wardom::needs
