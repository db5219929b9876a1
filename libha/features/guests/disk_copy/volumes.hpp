// Creates and deletes image files through libvirt's storage driver, since wardomd itself may write
// only to its own directories. A folder that is no active pool becomes a transient one for the
// call. Blocks; one thread at a time.
#pragma once

#include <libvirt/libvirt.h>

#include <string>

#include "libha/core/base/result.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::disk_copy {

// An empty image. libvirt refuses a path that exists.
Result<void> create_volume(const std::string& libvirt_uri, const DiskImage& image);
Result<void> delete_volume(const std::string& libvirt_uri, const std::string& path);

// Tells one host's libvirtd from another's. Empty: it does not say.
std::string host_uuid_of(virConnectPtr connection);
std::string host_uuid_at(const std::string& libvirt_uri);

}  // namespace wardom::disk_copy
