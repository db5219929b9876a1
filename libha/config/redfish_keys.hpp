// The keys of [bmc] and of a host's bmc table that concern Redfish.
#pragma once

#include "libha/config/section.hpp"

namespace wardom {

// `ca_file`, for every host.
void read_redfish_defaults(toml_text::Section& section, BmcConfig& bmc);
// `ca_file`, `fingerprint` and `system`, after `protocol` is known.
void read_redfish_host_keys(toml_text::Section& section, BmcConfig& bmc);

}  // namespace wardom
