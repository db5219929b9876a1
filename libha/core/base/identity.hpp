// Who this boot of this machine is. Plain data.
#pragma once

#include "libha/core/base/ids.hpp"

namespace wardom {

struct Identity {
  Bits128 boot_id;     // /proc/sys/kernel/random/boot_id
  Bits128 machine_id;  // /etc/machine-id; zero where there is none
  Bits128 dmi_uuid;    // /sys/class/dmi/id/product_uuid; zero where there is none
};

}  // namespace wardom
