#include "libha/features/migration/tls/other_domains.hpp"

#include <algorithm>

namespace wardom::tls {
namespace {

// What follows this line in ca-cert.pem is not of the own domain.
constexpr const char* kOtherDomainsLine = "# Other domains, for a migration\n";

}  // namespace

Result<TrustedAuthorities> trust_other_domains(const CertificateStore& store,
                                               const std::string& host,
                                               const std::set<std::string>& wanted,
                                               std::int64_t now) {
  auto read = store.read();
  if (!read) return read.error();
  auto& files = read.value();
  TrustedAuthorities trusted;
  if (!files.contains(kCaFile) || !store.foreign_file(files).empty()) return trusted;

  auto bundle = files[kCaFile].substr(0, files[kCaFile].find(kOtherDomainsLine));
  const auto own = read_certificates(bundle);
  const auto issuers = examine(files, host).issuers;
  for (const auto& one : own)
    if (trusted.own.empty() || std::ranges::contains(issuers, one.id)) trusted.own = one.pem;
  // One that is not valid would fail every migration of this host.
  for (const auto& pem : wanted) {
    const auto found = read_certificates(pem);
    if (found.size() != 1 || !found[0].by_wardom || now < found[0].not_before ||
        now >= found[0].not_after || own.size() + trusted.others.size() >= wire::kMaxAuthorities)
      continue;
    bundle += (trusted.others.empty() ? kOtherDomainsLine : "") + found[0].pem;
    trusted.others.push_back(pem);
  }
  if (bundle == files[kCaFile]) return trusted;
  files[kCaFile] = bundle;
  if (auto stored = store.write(files); !stored) return stored.error();
  return trusted;
}

}  // namespace wardom::tls
