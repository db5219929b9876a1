#include "libha/libvirt/storage_pools.hpp"

#include <algorithm>
#include <mutex>

#include "libha/libvirt/limits.hpp"
#include "libha/libvirt/xml_tree.hpp"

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

std::filesystem::path backing_file_of(const StorageVolume& volume) {
  const CText xml(volume ? virStorageVolGetXMLDesc(volume.get(), 0) : nullptr);
  pugi::xml_document document;
  if (!xml || !document.load_string(xml.get())) return {};
  return std::filesystem::path(document.child("volume").child("backingStore").child_value("path"))
      .lexically_normal();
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

std::optional<std::filesystem::path> overlay_among(
    virConnectPtr conn, const std::filesystem::path& image,
    const std::vector<std::filesystem::path>& candidates) {
  // libvirt allows one pool for a folder.
  static std::timed_mutex one_at_a_time;
  const std::unique_lock lock(one_at_a_time, kOverlayCheckWithin);
  const auto folder = image.parent_path();
  StoragePool pool(virStoragePoolLookupByTargetPath(conn, folder.c_str()));
  const bool own = !pool;
  if (own)
    pool.reset(virStoragePoolCreateXML(conn, transient_pool_xml(folder).c_str(), 0));
  else
    virStoragePoolRefresh(pool.get(), 0);
  const auto found = std::find_if(candidates.begin(), candidates.end(), [&](const auto& file) {
    return backing_file_of(volume_called(pool, file.filename())) == image.lexically_normal();
  });
  if (own && pool) virStoragePoolDestroy(pool.get());
  return found == candidates.end() ? std::nullopt : std::optional(*found);
}

}  // namespace wardom::libvirt
