#include "libha/adapters/libvirt/versions.hpp"

#include <string>

#include "libha/adapters/libvirt/limits.hpp"

namespace wardom::libvirt {

core::HypervisorVersions versions_of(virConnectPtr conn) {
  unsigned long libvirt = 0;
  unsigned long qemu = 0;
  if (virConnectGetLibVersion(conn, &libvirt) != 0 || virConnectGetVersion(conn, &qemu) != 0)
    return {};
  return {libvirt, qemu};
}

core::HypervisorVersions versions_at(const std::string& uri) {
  const Connect there(virConnectOpen(uri.c_str()));
  if (!there || !set_keep_alive(there.get(), kKeepAliveInterval)) return {};
  return versions_of(there.get());
}

}  // namespace wardom::libvirt
