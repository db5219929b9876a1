#include "libha/features/reports/delivery/http_sinks.hpp"

#include <sodium.h>

#include <array>
#include <boost/json.hpp>
#include <utility>

#include "libha/features/reports/delivery/http.hpp"
#include "libha/features/reports/delivery/keystone.hpp"

namespace wardom::report {
namespace {

namespace json = boost::json;
using std::chrono::milliseconds;

constexpr long kOk = 200;
constexpr long kAccepted = 202;
constexpr long kRequestTimeout = 408;
constexpr long kConflict = 409;
constexpr long kTooManyRequests = 429;

Delivery delivery_of(const HttpAnswer& answer) {
  if (!answer.error.empty())
    return {answer.sent ? Outcome::failed : Outcome::unreachable, answer.error};
  if (answer.status >= 200 && answer.status < 300) return {Outcome::delivered, ""};
  const bool later =
      answer.status >= 500 || answer.status == kRequestTimeout || answer.status == kTooManyRequests;
  return {later ? Outcome::failed : Outcome::refused,
          "HTTP status " + std::to_string(answer.status) + first_line(answer.body)};
}

// Masakari answers 409 to a notification that it has already, and to all about a host that is on
// maintenance or in a disabled segment. Only the text tells them apart.
Delivery conflict_of(const std::string& body) {
  if (body.find("is duplicate") != std::string::npos ||
      body.find("Duplicate notification") != std::string::npos)
    return {Outcome::delivered, ""};
  boost::system::error_code error;
  const auto parsed = json::parse(body, error);
  const auto* message = parsed.find_pointer("/conflictingRequest/message", error);
  const bool found = message != nullptr && message->is_string();
  return {Outcome::ignored,
          std::string(kIgnoredWhy) + first_line(found ? std::string(message->get_string()) : body)};
}

// HMAC-SHA256 of the body, in hex digits.
std::string signature(const std::string& secret, const std::string& body) {
  const auto* const bytes = reinterpret_cast<const unsigned char*>(secret.data());
  crypto_auth_hmacsha256_state state;
  crypto_auth_hmacsha256_init(&state, bytes, secret.size());
  crypto_auth_hmacsha256_update(&state, reinterpret_cast<const unsigned char*>(body.data()),
                                body.size());
  std::array<unsigned char, crypto_auth_hmacsha256_BYTES> hash{};
  crypto_auth_hmacsha256_final(&state, hash.data());
  std::array<char, 2 * crypto_auth_hmacsha256_BYTES + 1> hex{};
  return sodium_bin2hex(hex.data(), hex.size(), hash.data(), hash.size());
}

class WebhookSink final : public Sink {
 public:
  explicit WebhookSink(const ReportSink& configured) : configured_(configured) {}

  Delivery deliver(const Report& report, std::chrono::milliseconds reach) override {
    const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(configured_.timeout);
    HttpRequest request{configured_.url,
                        {"Content-Type: application/json", "X-Wardom-Event: " + report.event,
                         "X-Wardom-Report: " + to_hex(report.id)},
                        to_json(report),
                        reach,
                        timeout};
    if (configured_.secret_file) {
      // Read each time, so that a new one counts at once.
      const auto secret = load_secret(*configured_.secret_file);
      if (!secret) return {Outcome::failed, secret.error().message};
      request.headers.push_back("X-Wardom-Signature: sha256=" +
                                signature(secret.value(), request.body));
    }
    return delivery_of(send(request));
  }

 private:
  ReportSink configured_;
};

class MasakariSink final : public Sink {
 public:
  explicit MasakariSink(const ReportSink& configured)
      : configured_(configured),
        keystone_({configured.keystone, configured.user, configured.project,
                   configured.password_file}) {}

  Delivery deliver(const Report& report, milliseconds reach) override {
    const auto notification = notification_of(report);
    const auto [answer, no_login] = keystone_.send({configured_.url + "/notifications",
                                                    {"Content-Type: application/json"},
                                                    notification,
                                                    reach,
                                                    timeout()});
    // A password that is wrong now may be right later: no report is given up for it.
    if (no_login)
      return {no_login->unreachable ? Outcome::unreachable : Outcome::failed, no_login->why};
    // It has none to try out: its list shows that it answers.
    const long wanted = notification.empty() ? kOk : kAccepted;
    if (answer.status == wanted) return {Outcome::delivered, ""};
    if (answer.status == kConflict) return conflict_of(answer.body);
    auto delivery = delivery_of(answer);
    if (delivery.outcome == Outcome::delivered)
      return {Outcome::failed, "HTTP status " + std::to_string(answer.status) +
                                   ": this is no notifications API of Masakari"};
    return delivery;
  }

 private:
  milliseconds timeout() const { return std::chrono::ceil<milliseconds>(configured_.timeout); }

  // Empty: there is none for it.
  static std::string notification_of(const Report& report) {
    const auto notify = [&](const char* type, const std::string& host, json::object payload) {
      return json::serialize(
          json::object{{"notification", json::object{{"type", type},
                                                     {"hostname", host},
                                                     {"generated_time", utc(report.at)},
                                                     {"payload", std::move(payload)}}}});
    };
    const bool back = report.event == "host-recovered" || report.event == "daemon-back";
    const char* const event = back ? "STARTED" : "STOPPED";
    if (report.event == "host-dead" || report.event == "host-recovered")
      return notify("COMPUTE_HOST", report.host,
                    {{"event", event},
                     {"cluster_status", back ? "ONLINE" : "OFFLINE"},
                     {"host_status", "NORMAL"}});
    if (report.event == "daemon-lost" || report.event == "daemon-back")
      return notify("PROCESS", report.host, {{"event", event}, {"process_name", "wardomd"}});
    if (report.event == "guest-failed")
      return notify("VM", report.host,
                    {{"event", "LIFECYCLE"},
                     {"instance_uuid", to_uuid(report.guest_id)},
                     {"vir_domain_event", "STOPPED_FAILED"}});
    return {};
  }

  ReportSink configured_;
  KeystoneSession keystone_;
};

}  // namespace

std::unique_ptr<Sink> make_webhook(const ReportSink& configured) {
  return std::make_unique<WebhookSink>(configured);
}

std::unique_ptr<Sink> make_masakari(const ReportSink& configured) {
  return std::make_unique<MasakariSink>(configured);
}

}  // namespace wardom::report
