// Questions to libvirt's storage pools. Blocking calls.
#pragma once

#include <optional>
#include <string>

#include "libha/libvirt/handles.hpp"
#include "libha/libvirt/xml_facts.hpp"

namespace wardom::libvirt {

// libvirt knows a volume that another host has created only after a refresh. Refreshes each pool in
// which a volume of this XML is not found. A failure is left to the start, which names the volume.
void refresh_pools(virConnectPtr conn, const std::string& xml);

std::optional<std::string> path_of(virConnectPtr conn, const PoolVolume& volume);

// The backing file of the image `path`, after a refresh of the pool that has its folder. Empty:
// none, or no such pool.
std::string backing_file_in_pool(virConnectPtr conn, const std::string& path);

}  // namespace wardom::libvirt
