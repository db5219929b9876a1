// How each of the host's services is asked whether it works.
#include <corosync/cmap.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/health/service_source.hpp"
#include "libha/adapters/libvirt/handles.hpp"

namespace wardom::collector {
namespace {

// The call needs one of libvirtd's ordinary workers, as the start of a guest does.
bool libvirt_answers(const std::string& uri) {
  const libvirt::Connect connection(virConnectOpenReadOnly(uri.c_str()));
  return connection && virNodeGetCPUMap(connection.get(), nullptr, nullptr, 0) >= 0;
}

// The handle is kept: each new one costs corosync's only thread megabytes of shared memory.
bool corosync_answers(std::optional<cmap_handle_t>& handle) {
  if (!handle) {
    cmap_handle_t opened = 0;
    if (cmap_initialize(&opened) != CS_OK) return false;
    handle = opened;
  }
  std::uint32_t token = 0;
  const auto result = cmap_get_uint32(*handle, "runtime.config.totem.token", &token);
  if (result == CS_OK || result == CS_ERR_NOT_EXIST || result == CS_ERR_TRY_AGAIN) return true;
  cmap_finalize(*handle);
  handle.reset();
  return false;
}

}  // namespace

std::vector<Service> host_services(const std::string& libvirt_uri) {
  std::vector<Service> services{
      {"corosync", [handle = std::make_shared<std::optional<cmap_handle_t>>()] {
         return corosync_answers(*handle);
       }}};
  if (libvirt_uri.starts_with("qemu:///system") || libvirt_uri.starts_with("qemu+unix:///system"))
    for (const char* name : {"libvirtd", "virtqemud"})
      services.push_back({name, [libvirt_uri] { return libvirt_answers(libvirt_uri); }});
  return services;
}

}  // namespace wardom::collector
