// The inverse of host_text(). The core knows hosts by id only, and the texts that it stores and
// sends refer to them as "host 3". Whoever shows such a text puts the configured names in.
#pragma once

#include <functional>
#include <string>

#include "libha/core/base/ids.hpp"

namespace wardom::core {

// `text` with each host_text() replaced by that host's name. `name_of` returns nullptr for an
// unknown host, whose reference stays as it is.
std::string with_host_names(const std::string& text,
                            const std::function<const std::string*(HostId)>& name_of);

}  // namespace wardom::core
