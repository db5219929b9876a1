// Whether hosts' certificates allow a migration now, by what the hosts report. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libha/wire/tls_report.hpp"

namespace wardom::tls {

// Times are seconds since 1970. "2027-01-31 12:00 UTC".
std::string time_text(std::int64_t time);
// Why they cannot be used at `now`; empty: they can.
std::string why_unusable(const wire::TlsCertificates& certificates, std::int64_t now);
// Each of the two hosts trusts a CA of the other.
bool trust_each_other(const wire::TlsCertificates& one, const wire::TlsCertificates& other);

}  // namespace wardom::tls
