// The keys of [bmc] and of a host's bmc table that concern Redfish.
#pragma once

#include "libha/config/section.hpp"

namespace wardom {

// `ca_file`, for every host.
void read_redfish_defaults(toml_text::Section& section, BmcConfig& bmc);
// `ca_file`, `fingerprint` and `system`, after `protocol` is known.
void read_redfish_host_keys(toml_text::Section& section, BmcConfig& bmc);
// Whether two BMCs that differ in port or system reach one machine all the same.
bool is_same_bmc_in_another_form(const BmcConfig& a, const BmcConfig& b);

}  // namespace wardom
