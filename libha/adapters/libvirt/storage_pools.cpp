#include "libha/adapters/libvirt/storage_pools.hpp"

#include <cstdlib>
#include <mutex>

#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/xml_tree.hpp"

namespace wardom::libvirt {
namespace {

struct StorageFree {
  void operator()(virStoragePoolPtr pool) const { virStoragePoolFree(pool); }
  void operator()(virStorageVolPtr volume) const { virStorageVolFree(volume); }
};
using StoragePool = std::unique_ptr<virStoragePool, StorageFree>;
using StorageVolume = std::unique_ptr<virStorageVol, StorageFree>;

StorageVolume volume_called(const StoragePool& pool, const std::string& name) {
  return StorageVolume(pool ? virStorageVolLookupByName(pool.get(), name.c_str()) : nullptr);
}

Result<std::optional<std::filesystem::path>> overlay_in(
    const StoragePool& pool, const std::filesystem::path& image,
    const std::vector<std::filesystem::path>& candidates) {
  for (const auto& file : candidates) {
    const auto volume = volume_called(pool, file.filename());
    const CText xml(volume ? virStorageVolGetXMLDesc(volume.get(), 0) : nullptr);
    if (!xml) return failure(last_fault().text);
    pugi::xml_document document;
    document.load_string(xml.get());
    const std::filesystem::path backing =
        document.child("volume").child("backingStore").child_value("path");
    if (backing.lexically_normal() == image.lexically_normal()) return std::optional(file);
  }
  return std::optional<std::filesystem::path>();
}

std::string transient_pool_xml(const std::filesystem::path& folder) {
  pugi::xml_document document;
  auto pool = document.append_child("pool");
  pool.append_attribute("type") = "dir";
  const auto name = "wardom-check-" + std::to_string(std::filesystem::hash_value(folder));
  pool.append_child("name").text() = name.c_str();
  pool.append_child("target").append_child("path").text() = folder.c_str();
  return print_xml(document);
}

// libvirt refuses a transient pool for a folder that has one, active or not.
StoragePool start_pool_for(virConnectPtr conn, const std::filesystem::path& folder) {
  virStoragePoolPtr* list = nullptr;
  const int count = virConnectListAllStoragePools(
      conn, &list, VIR_CONNECT_LIST_STORAGE_POOLS_INACTIVE | VIR_CONNECT_LIST_STORAGE_POOLS_DIR);
  StoragePool started;
  for (int i = 0; i < count; ++i) {
    StoragePool pool(list[i]);
    const CText xml(virStoragePoolGetXMLDesc(pool.get(), 0));
    pugi::xml_document document;
    if (xml && document.load_string(xml.get()) &&
        folder == document.child("pool").child("target").child_value("path") &&
        virStoragePoolCreate(pool.get(), 0) == 0)
      started = std::move(pool);
  }
  std::free(static_cast<void*>(list));
  if (started) return started;
  return StoragePool(virStoragePoolCreateXML(conn, transient_pool_xml(folder).c_str(), 0));
}

}  // namespace

void refresh_pools(virConnectPtr conn, const std::string& xml) {
  const auto volumes = pool_volumes(xml);
  const Connect fresh = volumes.empty() ? nullptr : connect_again(conn);
  if (!fresh) return;
  for (const auto& wanted : volumes) {
    const StoragePool pool(virStoragePoolLookupByName(fresh.get(), wanted.pool.c_str()));
    if (pool && !volume_called(pool, wanted.volume)) virStoragePoolRefresh(pool.get(), 0);
  }
}

Result<std::string> path_of(virConnectPtr conn, const PoolVolume& volume) {
  const Connect fresh = connect_again(conn);
  const StoragePool pool(fresh ? virStoragePoolLookupByName(fresh.get(), volume.pool.c_str())
                               : nullptr);
  const auto found = volume_called(pool, volume.volume);
  const CText path(found ? virStorageVolGetPath(found.get()) : nullptr);
  if (!path) return failure(last_fault().text);
  return std::string(path.get());
}

Result<std::optional<std::filesystem::path>> overlay_among(
    virConnectPtr conn, const std::filesystem::path& image,
    const std::vector<std::filesystem::path>& candidates) {
  // libvirt allows one pool for a folder.
  static std::timed_mutex one_at_a_time;
  const std::unique_lock lock(one_at_a_time, kOverlayCheckWithin);
  const Connect fresh = connect_again(conn);
  if (!fresh) return failure(last_fault().text);
  const auto folder = image.parent_path();
  StoragePool pool(virStoragePoolLookupByTargetPath(fresh.get(), folder.c_str()));
  const bool own = !pool;
  if (own)
    pool = start_pool_for(fresh.get(), folder);
  else
    virStoragePoolRefresh(pool.get(), 0);  // refused during a clone; what it knows may do
  if (!pool) return failure(last_fault().text);
  auto found = overlay_in(pool, image, candidates);
  if (own) virStoragePoolDestroy(pool.get());
  return found;
}

}  // namespace wardom::libvirt
