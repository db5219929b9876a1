#include "libha/features/guests/disk_copy/volumes.hpp"

#include <libvirt/libvirt.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>

#include "libha/adapters/libvirt/handles.hpp"

namespace wardom::disk_copy {
namespace {

constexpr const char* kTransientPool = "wardom-disk-copy";

using Pool = std::unique_ptr<virStoragePool, decltype(&virStoragePoolFree)>;
using Volume = std::unique_ptr<virStorageVol, decltype(&virStorageVolFree)>;

// This only makes libvirt forget the pool: no file is touched.
void drop_transient_pool(virConnectPtr connection) {
  const Pool pool(virStoragePoolLookupByName(connection, kTransientPool), virStoragePoolFree);
  if (pool && virStoragePoolIsPersistent(pool.get()) == 0) virStoragePoolDestroy(pool.get());
}

Pool pool_of(virConnectPtr connection, const std::string& folder) {
  Pool pool(virStoragePoolLookupByTargetPath(connection, folder.c_str()), virStoragePoolFree);
  if (pool) {
    virStoragePoolRefresh(pool.get(), 0);  // it may still list a file that a person has removed
    return pool;
  }
  const auto xml = std::string("<pool type='dir'><name>") + kTransientPool +
                   "</name><target><path>" + folder + "</path></target></pool>";
  return {virStoragePoolCreateXML(connection, xml.c_str(), 0), virStoragePoolFree};
}

// `work` gets the pool and the file's name in it, and returns libvirt's error, if any.
Result<void> in_pool(
    const std::string& uri, const std::filesystem::path& path,
    const std::function<std::string(virStoragePoolPtr, const std::string&)>& work) {
  if (path.native().find_first_of("&<>") != std::string::npos)
    return failure("its path has one of & < >");
  const libvirt::Connect connection(virConnectOpen(uri.c_str()));
  if (!connection) return failure("libvirt: " + libvirt::last_fault().text);
  drop_transient_pool(connection.get());  // an earlier daemon's
  const Pool pool = pool_of(connection.get(), path.parent_path());
  if (!pool)
    return failure("libvirt has no active storage pool for its folder, and makes none (" +
                   libvirt::last_fault().text + "); start or define one with virsh");
  const auto error = work(pool.get(), path.filename());
  drop_transient_pool(connection.get());
  if (!error.empty()) return failure("libvirt: " + error);
  return success();
}

std::string volume_xml(const std::string& name, const DiskImage& image) {
  std::ostringstream xml;
  xml << "<volume><name>" << name << "</name><capacity unit='bytes'>" << image.capacity
      << "</capacity><allocation>0</allocation><target>"
      << (image.format == DiskImage::Format::qcow2 ? "<format type='qcow2'/><compat>1.1</compat>"
                                                   : "<format type='raw'/>")
      << "<permissions><owner>" << image.uid << "</owner><group>" << image.gid << "</group><mode>0"
      << std::oct << image.mode << "</mode></permissions></target></volume>";
  return xml.str();
}

}  // namespace

Result<void> create_volume(const std::string& libvirt_uri, const DiskImage& image) {
  return in_pool(libvirt_uri, image.path, [&](virStoragePoolPtr pool, const std::string& name) {
    const Volume volume(virStorageVolCreateXML(pool, volume_xml(name, image).c_str(), 0),
                        virStorageVolFree);
    return volume ? std::string() : libvirt::last_fault().text;
  });
}

Result<void> delete_volume(const std::string& libvirt_uri, const std::string& path) {
  return in_pool(libvirt_uri, path, [](virStoragePoolPtr pool, const std::string& name) {
    const Volume volume(virStorageVolLookupByName(pool, name.c_str()), virStorageVolFree);
    const bool deleted = volume && virStorageVolDelete(volume.get(), 0) == 0;
    return deleted ? std::string() : libvirt::last_fault().text;
  });
}

std::string host_uuid_of(virConnectPtr connection) {
  constexpr std::string_view kTag = "<uuid>";
  const libvirt::CText capabilities(virConnectGetCapabilities(connection));
  std::string_view xml = capabilities ? capabilities.get() : "";
  const auto at = xml.find(kTag);
  if (at == std::string_view::npos) return {};
  xml.remove_prefix(at + kTag.size());
  return std::string(xml.substr(0, xml.find('<')));
}

std::string host_uuid_at(const std::string& libvirt_uri) {
  const libvirt::Connect connection(virConnectOpen(libvirt_uri.c_str()));
  return connection ? host_uuid_of(connection.get()) : "";
}

}  // namespace wardom::disk_copy
