// Each domain's `tls-setup` makes a CA of its own. For a migration between two domains, both hosts
// add the other one's CA to what their QEMU trusts (decision 0094). Blocks as the file system does.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "libha/features/migration/tls/certificate_store.hpp"

namespace wardom::tls {

// As PEM.
struct TrustedAuthorities {
  std::string own;  // that has signed this host's certificate; empty: none that Wardom has made
  std::vector<std::string> others;
};

// Replaces the other domains' CAs by those of `wanted` that are valid at `now`, as far as QEMU has
// room for them. Leaves certificates alone that Wardom has not made.
Result<TrustedAuthorities> trust_other_domains(const CertificateStore& store,
                                               const std::string& host,
                                               const std::set<std::string>& wanted,
                                               std::int64_t now);

}  // namespace wardom::tls
