// The URIs that may be given for a migration. Pure. Each returns the fault; empty: none.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace wardom::resource {

inline constexpr std::size_t kMaxUriBytes = 500;

// Of the target's libvirtd.
std::string remote_uri_fault(std::string_view uri);
// Of `migration.uri`. A wardom.toml with this fault still loads, and no guest can migrate.
std::string configured_uri_fault(std::string_view uri);
// Of the memory's stream: tcp://HOST[:PORT].
std::string data_uri_fault(std::string_view uri);
// A host's name or address, or a part of one.
std::string host_name_fault(std::string_view name);

}  // namespace wardom::resource
