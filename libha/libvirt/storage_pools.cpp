#include "libha/libvirt/storage_pools.hpp"

#include <filesystem>
#include <pugixml.hpp>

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

}  // namespace

void refresh_pools(virConnectPtr conn, const std::string& xml) {
  for (const auto& wanted : pool_volumes(xml)) {
    const StoragePool pool(virStoragePoolLookupByName(conn, wanted.pool.c_str()));
    if (pool && !volume_called(pool, wanted.volume)) virStoragePoolRefresh(pool.get(), 0);
  }
}

std::optional<std::string> path_of(virConnectPtr conn, const PoolVolume& volume) {
  const StoragePool pool(virStoragePoolLookupByName(conn, volume.pool.c_str()));
  const auto found = volume_called(pool, volume.volume);
  const CText path(found ? virStorageVolGetPath(found.get()) : nullptr);
  return path ? std::optional<std::string>(path.get()) : std::nullopt;
}

std::string backing_file_in_pool(virConnectPtr conn, const std::string& path) {
  const std::filesystem::path image(path);
  const StoragePool pool(virStoragePoolLookupByTargetPath(conn, image.parent_path().c_str()));
  if (!pool || virStoragePoolRefresh(pool.get(), 0) != 0) return {};
  const auto volume = volume_called(pool, image.filename());
  const CText xml(volume ? virStorageVolGetXMLDesc(volume.get(), 0) : nullptr);
  pugi::xml_document document;
  if (!xml || !document.load_string(xml.get())) return {};
  return document.child("volume").child("backingStore").child_value("path");
}

}  // namespace wardom::libvirt
