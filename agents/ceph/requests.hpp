// Serves one request of wardomd or wardomctl.
#pragma once

#include "libha/adapters/ceph/messages.hpp"

namespace wardom::ceph {

Reply serve(const Request& request);

}  // namespace wardom::ceph
