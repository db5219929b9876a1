// What this host has for guests, as libvirt and the kernel tell now.
#pragma once

#include <libvirt/libvirt.h>

#include <string>
#include <vector>

namespace wardom::libvirt {

// HostTable::offers. Blocks as long as libvirtd takes. A kind of which nothing can be learned, or
// too much, is left out.
std::vector<std::string> look_at_host(virConnectPtr conn);

}  // namespace wardom::libvirt
