#include "libha/features/migration/tls/certificates.hpp"

#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <limits>
#include <string_view>
#include <utility>

namespace wardom::tls {
namespace {

constexpr const char* kOrganization = "Wardom migration";
// QEMU refuses all of ca-cert.pem if one CA in it has expired, and a renewal has two there.
constexpr std::int64_t kAuthorityOutlives = 365 * 24 * 3600;
constexpr int kSerialBits = 127;

template <auto release>
struct Releaser {
  template <class T>
  void operator()(T* object) const {
    release(object);
  }
};
template <class T, auto release>
using Owned = std::unique_ptr<T, Releaser<release>>;
using Bio = Owned<BIO, BIO_free>;
using Cert = Owned<X509, X509_free>;
using PrivateKey = Owned<EVP_PKEY, EVP_PKEY_free>;
using Request = Owned<X509_REQ, X509_REQ_free>;

auto openssl_failure(const std::string& what) {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  return failure("OpenSSL cannot " + what + ": " + (reason == nullptr ? "no reason" : reason));
}

// Without it OpenSSL would ask at the terminal.
int no_password(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*user*/) { return -1; }

Bio reading(const std::string& text) {
  return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

// Empty: `write` has failed.
template <class Write>
std::string written(Write write) {
  const Bio out(BIO_new(BIO_s_mem()));
  if (!out || write(out.get()) != 1) return {};
  std::string text(BIO_ctrl_pending(out.get()), '\0');
  BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

std::string pem_of(X509* cert) {
  return written([&](BIO* out) { return PEM_write_bio_X509(out, cert); });
}

std::vector<Cert> parse_certificates(const std::string& pem) {
  std::vector<Cert> list;
  const auto in = reading(pem);
  while (Cert cert{PEM_read_bio_X509(in.get(), nullptr, no_password, nullptr)})
    list.push_back(std::move(cert));
  ERR_clear_error();
  return list;
}

std::int64_t seconds_of(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

wire::AuthorityId id_of(const X509* cert) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  X509_pubkey_digest(cert, EVP_sha256(), digest.data(), nullptr);
  wire::AuthorityId id = 0;
  for (std::size_t i = 0; i < sizeof id; ++i) id = id << 8U | digest[i];
  return id;
}

bool is_by_wardom(const X509* cert) {
  std::array<char, 64> text{};
  return X509_NAME_get_text_by_NID(X509_get_issuer_name(cert), NID_organizationName, text.data(),
                                   text.size()) > 0 &&
         std::string_view(text.data()) == kOrganization;
}

PrivateKey new_key() { return PrivateKey(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")); }

bool add_name(X509* cert, const char* field, const std::string& value) {
  return X509_NAME_add_entry_by_txt(X509_get_subject_name(cert), field, MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(value.c_str()), -1, -1,
                                    0) == 1;
}

// nullptr: it has failed.
Cert begin_certificate(EVP_PKEY* key, std::int64_t not_before, std::int64_t not_after) {
  Cert cert(X509_new());
  const Owned<BIGNUM, BN_free> serial(BN_new());
  const bool made =
      cert && serial && key != nullptr && X509_set_version(cert.get(), X509_VERSION_3) == 1 &&
      BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
      BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(cert.get())) != nullptr &&
      ASN1_TIME_set(X509_getm_notBefore(cert.get()), not_before) != nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(cert.get()), not_after) != nullptr &&
      X509_set_pubkey(cert.get(), key) == 1 && add_name(cert.get(), "O", kOrganization);
  return made ? std::move(cert) : nullptr;
}

using Extensions = std::vector<std::pair<int, const char*>>;

bool sign(X509* cert, X509* issuer, EVP_PKEY* issuer_key, const Extensions& extensions) {
  if (X509_set_issuer_name(cert, X509_get_subject_name(issuer)) != 1) return false;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, cert, nullptr, nullptr, 0);
  for (const auto& [nid, value] : extensions) {
    const Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_conf_nid(nullptr, &context, nid, value));
    if (!extension || X509_add_ext(cert, extension.get(), -1) != 1) return false;
  }
  return X509_sign(cert, issuer_key, EVP_sha256()) > 0;
}

bool add_alternative_names(X509* cert, const HostNames& host) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(GENERAL_NAMES_new());
  const auto add = [&](int kind, const std::string& text) {
    auto* name = a2i_GENERAL_NAME(nullptr, nullptr, nullptr, kind, text.c_str(), 0);
    if (name != nullptr && sk_GENERAL_NAME_push(names.get(), name) > 0) return true;
    GENERAL_NAME_free(name);
    return false;
  };
  return names && add(GEN_DNS, host.name) &&
         std::ranges::all_of(host.addresses,
                             [&](const auto& one) { return add(GEN_IPADD, one); }) &&
         X509_add1_ext_i2d(cert, NID_subject_alt_name, names.get(), 0, X509V3_ADD_DEFAULT) == 1;
}

void add_once(std::vector<wire::AuthorityId>& list, wire::AuthorityId id) {
  if (list.size() < wire::kMaxAuthorities && !std::ranges::contains(list, id)) list.push_back(id);
}

void narrow_validity(wire::TlsCertificates& found, const X509* cert) {
  found.not_before = std::max(found.not_before, seconds_of(X509_get0_notBefore(cert)));
  found.not_after = std::min(found.not_after, seconds_of(X509_get0_notAfter(cert)));
}

// Returns why no CA of `trusted` stands above `cert`, or nothing.
std::string add_issuers(X509* cert, const std::vector<Cert>& trusted,
                        std::vector<wire::AuthorityId>& issuers) {
  const Owned<X509_STORE, X509_STORE_free> store(X509_STORE_new());
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
  if (!store || !context) return "no memory";
  for (const auto& one : trusted) X509_STORE_add_cert(store.get(), one.get());
  // An intermediate CA will do, as it does for QEMU.
  X509_STORE_set_flags(store.get(), X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_PARTIAL_CHAIN);
  if (X509_STORE_CTX_init(context.get(), store.get(), cert, nullptr) != 1) return "no memory";
  if (X509_verify_cert(context.get()) != 1)
    return X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
  const auto* chain = X509_STORE_CTX_get0_chain(context.get());
  add_once(issuers, id_of(sk_X509_value(chain, sk_X509_num(chain) - 1)));
  return {};
}

// Returns the fault, or nothing.
std::string examine_pair(const Files& files, const PairFiles& pair, const std::string& host,
                         const std::vector<Cert>& trusted, wire::TlsCertificates& found) {
  for (const std::string name : {pair.certificate, pair.key})
    if (!files.contains(name)) return name + " is missing";
  const std::string name = pair.certificate;
  const auto list = parse_certificates(files.at(name));
  if (list.empty()) return name + " holds no certificate";
  auto* cert = list.front().get();
  // libvirt has the password of an encrypted key.
  if (const auto& pem = files.at(pair.key); pem.find("ENCRYPTED") == std::string::npos) {
    const PrivateKey key(
        PEM_read_bio_PrivateKey(reading(pem).get(), nullptr, no_password, nullptr));
    if (!key) return std::string(pair.key) + " holds no key";
    if (X509_check_private_key(cert, key.get()) != 1)
      return std::string(pair.key) + " is not the key of " + name;
  }
  if (const auto why = add_issuers(cert, trusted, found.issuers); !why.empty())
    return name + " is not signed by a CA of " + kCaFile + " (" + why + ")";
  if (pair.server && X509_check_host(cert, host.data(), host.size(), 0, nullptr) != 1)
    return name + " is not for the name " + host;
  narrow_validity(found, cert);
  return {};
}

}  // namespace

Result<KeyAndRequest> make_key() {
  const auto key = new_key();
  const Request request(X509_REQ_new());
  if (!key || !request || X509_REQ_set_pubkey(request.get(), key.get()) != 1 ||
      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) <= 0)
    return openssl_failure("make a key");
  KeyAndRequest made{written([&](BIO* out) {
                       return PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr,
                                                       nullptr);
                     }),
                     written([&](BIO* out) { return PEM_write_bio_X509_REQ(out, request.get()); })};
  if (made.key.empty() || made.request.empty()) return openssl_failure("encode a key");
  return made;
}

struct Authority::State {
  PrivateKey key;
  Cert cert;
  std::string pem;
  std::int64_t not_before{0};  // of what it issues
  std::int64_t not_after{0};
};

Authority::Authority(std::shared_ptr<const State> state) : state_(std::move(state)) {}

Result<Authority> Authority::create(std::int64_t now, std::chrono::seconds lifetime) {
  auto state = std::make_shared<State>();
  state->not_before = now - kBackdating.count();
  state->not_after = now + lifetime.count();
  state->key = new_key();
  state->cert =
      begin_certificate(state->key.get(), state->not_before, state->not_after + kAuthorityOutlives);
  auto* cert = state->cert.get();
  // Issuers are looked up by name, so each CA has its own.
  if (cert == nullptr || !add_name(cert, "CN", "CA " + std::to_string(id_of(cert))) ||
      !sign(cert, cert, state->key.get(),
            {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
             {NID_key_usage, "critical,keyCertSign"},
             {NID_subject_key_identifier, "hash"}}))
    return openssl_failure("make a CA");
  state->pem = pem_of(cert);
  return Authority(std::move(state));
}

const std::string& Authority::certificate() const { return state_->pem; }

Result<std::string> Authority::issue(const std::string& request, const HostNames& host) const {
  const Request asked(PEM_read_bio_X509_REQ(reading(request).get(), nullptr, no_password, nullptr));
  auto* key = asked ? X509_REQ_get0_pubkey(asked.get()) : nullptr;
  if (key == nullptr || X509_REQ_verify(asked.get(), key) != 1)
    return openssl_failure("verify the signing request of " + host.name);
  const auto cert = begin_certificate(key, state_->not_before, state_->not_after);
  // QEMU demands keyEncipherment of a critical key usage, which an EC key cannot have.
  if (!cert || !add_name(cert.get(), "CN", host.name) || !add_alternative_names(cert.get(), host) ||
      !sign(cert.get(), state_->cert.get(), state_->key.get(),
            {{NID_basic_constraints, "critical,CA:FALSE"},
             {NID_key_usage, "digitalSignature"},
             {NID_ext_key_usage, "serverAuth,clientAuth"},
             {NID_subject_key_identifier, "hash"},
             {NID_authority_key_identifier, "keyid"}}))
    return openssl_failure("make the certificate of " + host.name);
  return pem_of(cert.get());
}

std::vector<Certificate> read_certificates(const std::string& pem) {
  std::vector<Certificate> list;
  for (const auto& cert : parse_certificates(pem))
    list.push_back({pem_of(cert.get()), id_of(cert.get()), is_by_wardom(cert.get()),
                    seconds_of(X509_get0_notBefore(cert.get())),
                    seconds_of(X509_get0_notAfter(cert.get()))});
  return list;
}

wire::TlsCertificates examine(const Files& files, const std::string& host) {
  const std::string name = kCaFile;
  if (!files.contains(name)) return {name + " is missing"};
  auto trusted = parse_certificates(files.at(name));
  if (trusted.empty()) return {name + " holds no certificate"};
  wire::TlsCertificates found{.not_after = std::numeric_limits<std::int64_t>::max()};
  for (const auto& one : trusted) {
    add_once(found.trusted, id_of(one.get()));
    narrow_validity(found, one.get());
  }
  for (const auto& pair : kPairFiles) {
    auto fault = examine_pair(files, pair, host, trusted, found);
    ERR_clear_error();
    if (!fault.empty()) return {std::move(fault)};
  }
  return found;
}

Result<std::string> dh_parameters() {
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, "DH", nullptr));
  EVP_PKEY* made = nullptr;
  if (!context || EVP_PKEY_paramgen_init(context.get()) != 1 ||
      EVP_PKEY_CTX_set_group_name(context.get(), "ffdhe2048") != 1 ||
      EVP_PKEY_paramgen(context.get(), &made) != 1)
    return openssl_failure("make Diffie-Hellman parameters");
  const PrivateKey parameters(made);
  return written([&](BIO* out) { return PEM_write_bio_Parameters(out, parameters.get()); });
}

}  // namespace wardom::tls
