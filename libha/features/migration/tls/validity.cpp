#include "libha/features/migration/tls/validity.hpp"

#include <algorithm>
#include <array>
#include <ctime>

namespace wardom::tls {

std::string time_text(std::int64_t time) {
  const std::time_t seconds = time;
  std::tm parts{};
  std::array<char, 40> text{};
  if (::gmtime_r(&seconds, &parts) == nullptr) return "an unknown time";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M UTC", &parts)};
}

std::string why_unusable(const wire::TlsCertificates& certificates, std::int64_t now) {
  if (!certificates.fault.empty()) return certificates.fault;
  if (now >= certificates.not_after)
    return "a certificate expired at " + time_text(certificates.not_after);
  if (now < certificates.not_before)
    return "a certificate is not valid before " + time_text(certificates.not_before) +
           " (is the clock right?)";
  return {};
}

bool trust_each_other(const wire::TlsCertificates& one, const wire::TlsCertificates& other) {
  const auto trusts = [](const auto& host, const auto& peer) {
    return std::ranges::find_first_of(host.trusted, peer.issuers) != host.trusted.end();
  };
  return trusts(one, other) && trusts(other, one);
}

}  // namespace wardom::tls
