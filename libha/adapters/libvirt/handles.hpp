// Owners of libvirt's counted objects, and its last error as a value.
#pragma once

#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/adapters/libvirt/limits.hpp"

namespace wardom::libvirt {

struct DomainFree {
  void operator()(virDomainPtr d) const { virDomainFree(d); }
};
using Domain = std::unique_ptr<virDomain, DomainFree>;

struct ConnectClose {
  void operator()(virConnectPtr c) const { virConnectClose(c); }
};
using Connect = std::unique_ptr<virConnect, ConnectClose>;

struct CFree {
  void operator()(char* text) const { free(text); }
};
using CText = std::unique_ptr<char, CFree>;

// The calling thread's last libvirt error. Read it before the next libvirt call.
struct Fault {
  int code{VIR_ERR_OK};
  int domain{VIR_FROM_NONE};
  std::string text;
};
inline Fault last_fault() {
  const virErrorPtr error = virGetLastError();
  if (error == nullptr) return {VIR_ERR_INTERNAL_ERROR, VIR_FROM_NONE, "libvirt gave no reason"};
  return {error->code, error->domain, error->message ? error->message : "libvirt gave no reason"};
}

// A guest's XML as another host's libvirt takes it: the persistent definition, and the live one.
inline constexpr unsigned kRunningXml = VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_MIGRATABLE;
inline constexpr unsigned kDefinedXml = kRunningXml | VIR_DOMAIN_XML_INACTIVE;

// libvirt closes the connection once its peer has been silent for that long. A driver inside our
// own process (test:///) has no peer that could fall silent.
inline bool set_keep_alive(virConnectPtr conn, std::chrono::milliseconds give_up_after) {
  const auto count = std::max<long long>(give_up_after / kKeepAliveInterval - 1, 1);
  return virConnectSetKeepAlive(conn, static_cast<int>(kKeepAliveInterval.count()),
                                static_cast<unsigned>(count)) >= 0 ||
         last_fault().code == VIR_ERR_NO_SUPPORT;
}

// With modular daemons, virtqemud connects once for each of its clients to virtstoraged,
// virtnetworkd and the like, and never again after these have restarted. So what a connection
// that lives long has to ask them, it asks by this new one. Null, with last_fault(): it fails.
inline Connect connect_again(virConnectPtr conn) {
  const CText uri(virConnectGetURI(conn));
  Connect fresh(uri ? virConnectOpen(uri.get()) : nullptr);
  if (fresh) set_keep_alive(fresh.get(), give_up_after({}));
  return fresh;
}

inline GuestId id_of(virDomainPtr domain) {
  GuestId id;
  virDomainGetUUID(domain, id.bytes.data());
  return id;
}

}  // namespace wardom::libvirt
