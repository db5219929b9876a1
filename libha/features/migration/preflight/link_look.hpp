// The rate of a link over which no migration has gone yet. It blocks.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace wardom::preflight {

// Bytes a second to the libvirtd at `uri`, by sending it padded questions for about half a second.
// nullopt: no answer, or the link is so fast that libvirtd's own work would be measured, which the
// same questions to `own_uri` show.
std::optional<std::uint64_t> probe_link_rate(const std::string& uri, const std::string& own_uri,
                                             std::chrono::milliseconds timeout);

}  // namespace wardom::preflight
