// TCP connections with a deadline.
#pragma once

#include <cstdint>
#include <string>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::nfs {

// CLOCK_BOOTTIME, which goes on while this host is suspended.
Duration boot_time();

// From a reserved port, if this process may bind one. Closing the socket discards what it has not
// sent, so that the kernel does not deliver a request later.
Result<proc::Descriptor> connect_to(const std::string& address, std::uint16_t port,
                                    Duration deadline);

// A kernel at that address accepts or refuses a connection within this time.
bool machine_answers(const std::string& address, Duration within);

}  // namespace wardom::nfs
