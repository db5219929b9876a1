// What a host reports of the encryption of migrations (decision 0050): a part of its HostReport.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace wardom::wire {

inline constexpr std::size_t kMaxAuthorities = 16;  // QEMU reads no more from ca-cert.pem
inline constexpr std::size_t kMaxTlsFaultBytes = 400;

// Counts how often encryption was switched on or off in a domain. The highest one holds.
using TlsEpoch = std::uint32_t;
constexpr bool requires_tls(TlsEpoch epoch) { return epoch % 2 == 1; }

// A CA, by the start of the SHA-256 of its public key.
using AuthorityId = std::uint64_t;

// The certificates that a host's QEMU would use.
struct TlsCertificates {
  std::string fault{};  // why they cannot work at any time; if there is one, nothing else is known
  std::int64_t not_before{0};  // seconds since 1970: all of them are valid between these two
  std::int64_t not_after{0};
  std::vector<AuthorityId> issuers{};  // above the host's own certificates
  std::vector<AuthorityId> trusted{};
  friend bool operator==(const TlsCertificates&, const TlsCertificates&) = default;
};

struct TlsReport {
  TlsEpoch epoch{0};
  std::optional<TlsCertificates> certificates{};  // only while encryption is required there
  friend bool operator==(const TlsReport&, const TlsReport&) = default;
};

}  // namespace wardom::wire
