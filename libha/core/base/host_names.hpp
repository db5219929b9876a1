// The inverse of host_text(). The core knows hosts by id only, and the texts that it stores and
// sends refer to them as "host 3". Whoever shows such a text puts the configured names in.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "libha/core/base/ids.hpp"

namespace wardom::core {

// `text` with each host_text() replaced by that host's name. `name_of` returns nullptr for an
// unknown host, whose reference stays as it is. So do the names in `kept`.
std::string with_host_names(const std::string& text,
                            const std::function<const std::string*(HostId)>& name_of,
                            std::span<const std::string> kept = {});
// It has something that reads like a host_text().
bool refers_to_host(std::string_view text);

}  // namespace wardom::core
