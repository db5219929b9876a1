#include "libha/adapters/power/redfish/https_client.hpp"

#include <curl/curl.h>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <mutex>
#include <string_view>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"

namespace wardom::redfish {
namespace {

constexpr int kMaxRedirects = 3;
constexpr std::size_t kMaxHeaderBytes = 64 * 1024;
constexpr int kShutdownPollMs = 50;

struct Download {
  HttpsResponse response;
  std::size_t header_bytes{0};
};

std::size_t take_body(char* bytes, std::size_t, std::size_t size, void* download) {
  auto& body = static_cast<Download*>(download)->response.body;
  if (body.size() + size > kMaxResponseBytes) return 0;
  body.append(bytes, size);
  return size;
}

std::size_t take_header(char* bytes, std::size_t, std::size_t size, void* download) {
  auto& [response, header_bytes] = *static_cast<Download*>(download);
  header_bytes += size;
  if (header_bytes > kMaxHeaderBytes) return 0;
  const std::string_view line(bytes, size);
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return size;
  std::string name(line.substr(0, colon));
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  auto value = line.substr(colon + 1);
  value.remove_prefix(std::min(value.find_first_not_of(" \t"), value.size()));
  value = value.substr(0, value.find_last_not_of(" \t\r\n") + 1);
  if (name == "location") response.location = value;
  if (name == "x-auth-token") response.token = value;
  // RFC 9111, section 5.1; RFC 7234, section 5.5.
  if (name == "age" || (name == "warning" && value.starts_with("11"))) response.cached = true;
  return size;
}

// Closing discards what is not sent yet, so that the kernel delivers no order that was given up.
int set_socket_options(void*, curl_socket_t socket, curlsocktype) {
  const linger at_once{1, 0};
  const bool set = setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once) == 0 &&
                   fcntl(socket, F_SETFD, FD_CLOEXEC) == 0;
  return set ? CURL_SOCKOPT_OK : CURL_SOCKOPT_ERROR;
}

#if LIBCURL_VERSION_NUM >= 0x075000
// libcurl sends a request again, with a new connect timeout, if a reused connection ends
// unanswered.
int refuse_when_late(void* connect_by, char*, char*, int, int) {
  return Clock::now() < *static_cast<const Clock::time_point*>(connect_by) ? CURL_PREREQFUNC_OK
                                                                           : CURL_PREREQFUNC_ABORT;
}
#endif

struct Pin {
  std::string expected;
  std::string presented;
};

std::string fingerprint_of(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (certificate == nullptr || X509_digest(certificate, EVP_sha256(), digest.data(), &size) != 1)
    return {};
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string text;
  for (unsigned i = 0; i < size; ++i) {
    if (i > 0) text += ':';
    text += kDigits[digest.at(i) / kDigits.size()];
    text += kDigits[digest.at(i) % kDigits.size()];
  }
  return text;
}

// In the place of OpenSSL's check of the chain: factory certificates are self-signed, and often
// expired or made out to another name. libcurl's own pinning takes only a hash of the public key,
// which no BMC or browser shows.
int verify_pin(X509_STORE_CTX* store, void* argument) {
  auto& pin = *static_cast<Pin*>(argument);
  pin.presented = fingerprint_of(X509_STORE_CTX_get0_cert(store));
  const bool same = !pin.presented.empty() && pin.presented == pin.expected;
  X509_STORE_CTX_set_error(store, same ? X509_V_OK : X509_V_ERR_CERT_REJECTED);
  return same ? 1 : 0;
}

CURLcode install_pin(CURL*, void* context, void* pin) {
  SSL_CTX_set_cert_verify_callback(static_cast<SSL_CTX*>(context), verify_pin, pin);
  return CURLE_OK;
}

bool uses_openssl() {
  const char* library = curl_version_info(CURLVERSION_NOW)->ssl_version;
  return library != nullptr && std::string_view(library).starts_with("OpenSSL/");
}

// Only 307 and 308 keep the method and the body.
bool is_redirect(Method method, long status) {
  return status == 307 || status == 308 ||
         (method == Method::get && (status == 301 || status == 302));
}

long milliseconds_until(Clock::time_point when) {
  return static_cast<long>(
      std::chrono::ceil<std::chrono::milliseconds>(when - Clock::now()).count());
}

}  // namespace

class HttpsClient::Impl {
 public:
  Impl(Origin origin, Trust trust, Wording wording, const Shutdown& shutdown)
      : origin_(std::move(origin)),
        ca_file_(std::move(trust.ca_file)),
        wording_(std::move(wording)),
        pin_{std::move(trust.fingerprint), {}},
        shutdown_(shutdown) {
    static std::once_flag ready;
    std::call_once(ready, [] { curl_global_init(CURL_GLOBAL_DEFAULT); });
    multi_.reset(curl_multi_init());
    easy_.reset(curl_easy_init());
  }

  bool has_timed_out() const { return timed_out_; }

  Result<HttpsResponse> follow(HttpsRequest& request) {
    for (int redirects = 0;; ++redirects) {
      auto response = exchange(request);
      if (!response || !is_redirect(request.method, response.value().status)) return response;
      auto path = local_path(origin_, response.value().location);
      if (!path)
        return failure(
            "it redirects to another address, which is not followed; give the address by which "
            "the BMC calls itself");
      // An action must not end up at another system of the same BMC.
      if (request.method == Method::post && *path != request.path + "/" &&
          *path + "/" != request.path && *path != request.path)
        return failure("it redirects a POST to another resource, which is not followed");
      if (redirects == kMaxRedirects) return failure("it redirects too often; restart the BMC");
      request.path = std::move(*path);
    }
  }

 private:
  using Headers = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

  Result<HttpsResponse> exchange(const HttpsRequest& request) {
    if (!multi_ || !easy_) return failure("libcurl has no memory");
    const long connect_ms = milliseconds_until(request.connect_by);
    timed_out_ = connect_ms <= 0 || must_end(request);
    if (timed_out_) return failure(explain(CURLE_OPERATION_TIMEDOUT));
    CURL* const easy = easy_.get();
    curl_easy_reset(easy);
    if (!set_trust())
      return failure("this libcurl does not use OpenSSL and cannot pin a certificate; use ca_file");
    Download download;
    const auto headers = headers_of(request);
    detail_.front() = '\0';
    curl_easy_setopt(easy, CURLOPT_URL, (origin_.url() + request.path).c_str());
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "Wardom");
    if (request.method == Method::post)
      curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request.body.c_str());
    if (request.method == Method::remove) curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, "DELETE");
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_ms);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, set_socket_options);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, detail_.data());
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, &download);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, take_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, &download);
#if LIBCURL_VERSION_NUM >= 0x075000
    curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, refuse_when_late);
    curl_easy_setopt(easy, CURLOPT_PREREQDATA, &request.connect_by);
#endif
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);        // does not wait for a hung resolver
    curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);  // a corrected file counts at once
#endif
    const CURLcode code = perform(request);
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &download.response.status);
    curl_easy_reset(easy);  // it points into this frame
    timed_out_ = code == CURLE_OPERATION_TIMEDOUT || code == CURLE_ABORTED_BY_CALLBACK;
    if (code != CURLE_OK) return failure(explain(code));
    return std::move(download.response);
  }

  // The peer is always verified, and never by the system's own certificates.
  bool set_trust() {
    CURL* const easy = easy_.get();
    const bool pinned = !pin_.expected.empty();
    curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 1L);
    curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, pinned ? 0L : 2L);
    curl_easy_setopt(easy, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    curl_easy_setopt(easy, CURLOPT_CAINFO, pinned ? nullptr : ca_file_.c_str());
    pin_.presented.clear();
    return !pinned ||
           (uses_openssl() && curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, &pin_) == CURLE_OK &&
            curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, install_pin) == CURLE_OK);
  }

  static Headers headers_of(const HttpsRequest& request) {
    Headers headers(nullptr, curl_slist_free_all);
    const auto add = [&](const std::string& line) {
      headers.reset(curl_slist_append(headers.release(), line.c_str()));
    };
    add("Accept: application/json");
    add("OData-Version: 4.0");
    add("Cache-Control: no-cache");
    if (request.method == Method::post) add("Content-Type: application/json");
    if (!request.token.empty()) add("X-Auth-Token: " + request.token);
    return headers;
  }

  bool must_end(const HttpsRequest& request) const {
    return Clock::now() >= std::min(request.finish_by, shutdown_.deadline.load()) ||
           (shutdown_.begun() && !request.outlasts_shutdown);
  }

  // A transfer that is given up loses its connection, so no late response meets a later request.
  CURLcode perform(const HttpsRequest& request) {
    if (curl_multi_add_handle(multi_.get(), easy_.get()) != CURLM_OK) return CURLE_FAILED_INIT;
    int running = 1;
    while (curl_multi_perform(multi_.get(), &running) == CURLM_OK && running > 0 &&
           !must_end(request))
      curl_multi_poll(multi_.get(), nullptr, 0, kShutdownPollMs, nullptr);
    int more = 0;
    const CURLMsg* done = curl_multi_info_read(multi_.get(), &more);
    const CURLcode code = done != nullptr ? done->data.result : CURLE_OPERATION_TIMEDOUT;
    curl_multi_remove_handle(multi_.get(), easy_.get());
    return code;
  }

  std::string explain(CURLcode code) const {
    if (!pin_.presented.empty() && pin_.presented != pin_.expected)
      return "its certificate is not the pinned one, but has the fingerprint " + pin_.presented +
             "; check the address, and correct `fingerprint` if the certificate was replaced";
    std::string detail = detail_.front() != '\0' ? detail_.data() : curl_easy_strerror(code);
    std::ranges::replace_if(detail, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
    const auto ca_file = wording_.ca_file.value_or(ca_file_.string());
    switch (code) {
      case CURLE_PEER_FAILED_VERIFICATION:
        return "its certificate is not trusted (" + detail + "); put its issuer into " + ca_file +
               " and use the name in the certificate, or " + wording_.set_fingerprint;
      case CURLE_SSL_CACERT_BADFILE:
        return "no certificate can be read from " + ca_file + "; give a PEM file as " +
               wording_.ca_setting;
      case CURLE_SSL_CONNECT_ERROR:
        return "TLS fails (" + detail + "); check the port, and enable TLS 1.2 or newer on the BMC";
      case CURLE_WRITE_ERROR:
        return "its response is larger than 1 MiB, or its headers than 64 KiB; check the address";
      case CURLE_PARTIAL_FILE:
      case CURLE_RECV_ERROR:  // newer libcurl, if the connection ends without TLS's close_notify
        return "its response breaks off; if that lasts, restart the BMC";
      case CURLE_ABORTED_BY_CALLBACK:
      case CURLE_OPERATION_TIMEDOUT:
        return std::string("no answer in time; ") + kNoAnswerRemedy;
      default:
        return std::string(curl_easy_strerror(code)) +
               "; check the address and the network, and that Redfish is enabled on the BMC";
    }
  }

  const Origin origin_;
  const std::filesystem::path ca_file_;
  const Wording wording_;
  Pin pin_;
  bool timed_out_{false};
  const Shutdown& shutdown_;
  std::array<char, CURL_ERROR_SIZE> detail_{};
  std::unique_ptr<CURLM, CURLMcode (*)(CURLM*)> multi_{nullptr, curl_multi_cleanup};
  std::unique_ptr<CURL, void (*)(CURL*)> easy_{nullptr, curl_easy_cleanup};
};

HttpsClient::HttpsClient(Origin origin, Trust trust, Wording wording, const Shutdown& shutdown)
    : impl_(std::make_unique<Impl>(std::move(origin), std::move(trust), std::move(wording),
                                   shutdown)) {}
HttpsClient::~HttpsClient() = default;

Result<HttpsResponse> HttpsClient::send(HttpsRequest request) { return impl_->follow(request); }
bool HttpsClient::has_timed_out() const { return impl_->has_timed_out(); }

}  // namespace wardom::redfish
