// Questions to libvirt's storage pools. Blocking calls, each by connect_again().
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/xml_facts.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::libvirt {

// libvirt knows a volume that another host has created only after a refresh. Refreshes each pool in
// which a volume of this XML is not found. A failure is left to the start, which names the volume.
void refresh_pools(virConnectPtr conn, const std::string& xml);

Result<std::string> path_of(virConnectPtr conn, const PoolVolume& volume);

// Which of `candidates`, files in the folder of `image`, has it as its backing file, as libvirtd
// reads them. Where that folder is no active pool, it is one for the moment.
// A failure: libvirt cannot tell.
Result<std::optional<std::filesystem::path>> overlay_among(
    virConnectPtr conn, const std::filesystem::path& image,
    const std::vector<std::filesystem::path>& candidates);

}  // namespace wardom::libvirt
