// X.509 keys, signing requests and certificates as PEM texts, by OpenSSL. No files; any thread.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/wire/tls_report.hpp"

namespace wardom::tls {

// QEMU's names for the files of its certificate directory.
inline constexpr const char* kCaFile = "ca-cert.pem";
inline constexpr const char* kRevocationFile = "ca-crl.pem";
struct PairFiles {
  const char* certificate;
  const char* key;
  bool server;
};
inline constexpr std::array<PairFiles, 2> kPairFiles{
    {{"server-cert.pem", "server-key.pem", true}, {"client-cert.pem", "client-key.pem", false}}};

// A certificate is valid from this long before it is made, for hosts whose clocks are behind.
inline constexpr std::chrono::seconds kBackdating = std::chrono::days{1};

// Contents by file name.
using Files = std::map<std::string, std::string>;

struct HostNames {
  std::string name;
  std::vector<std::string> addresses;
};

struct KeyAndRequest {
  std::string key;
  std::string request;  // to sign that key
};
Result<KeyAndRequest> make_key();

// A CA whose private key exists only in this object.
class Authority {
 public:
  // Times are seconds since 1970. What it issues is valid from a day before `now`, for slow clocks.
  static Result<Authority> create(std::int64_t now, std::chrono::seconds lifetime);

  [[nodiscard]] const std::string& certificate() const;
  // For server and client use. Of the request only the public key is used.
  [[nodiscard]] Result<std::string> issue(const std::string& request, const HostNames& host) const;

 private:
  struct State;
  explicit Authority(std::shared_ptr<const State> state);
  std::shared_ptr<const State> state_;
};

struct Certificate {
  std::string pem;
  wire::AuthorityId id{0};
  bool by_wardom{false};
  std::int64_t not_before{0};
  std::int64_t not_after{0};
};
// Up to the first that is damaged.
std::vector<Certificate> read_certificates(const std::string& pem);

// Checks the files of `host` as QEMU will, except against the clock. A fault begins with the name
// of a file.
wire::TlsCertificates examine(const Files& files, const std::string& host);

// The group ffdhe2048 of RFC 7919.
Result<std::string> dh_parameters();

}  // namespace wardom::tls
