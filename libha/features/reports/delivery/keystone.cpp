#include "libha/features/reports/delivery/keystone.hpp"

#include <boost/json.hpp>
#include <string_view>
#include <utility>

#include "libha/base/json/lookup.hpp"
#include "libha/config/config.hpp"
#include "libha/features/reports/delivery/sink.hpp"

namespace wardom::report {
namespace {

constexpr long kTokenCreated = 201;
constexpr long kFirstRefusal = 300;
constexpr long kTokenRefused = 401;

// Some refusals quote the request.
std::string without_secret(std::string text, const std::string& secret) {
  constexpr std::string_view kHidden = "***";
  const auto quoted = boost::json::serialize(boost::json::string(secret));
  for (const auto& spelling : {quoted.substr(1, quoted.size() - 2), secret})
    for (auto at = text.find(spelling); at != std::string::npos;
         at = text.find(spelling, at + kHidden.size()))
      text.replace(at, spelling.size(), kHidden);
  return text;
}

std::string login_of(const KeystoneAccount& account, const std::string& password) {
  using boost::json::object;
  const object domain{{"name", account.domain}};
  const object user{{"name", account.user}, {"domain", domain}, {"password", password}};
  const object project{{"name", account.project}, {"domain", domain}};
  const object auth{{"identity", object{{"methods", boost::json::array{"password"}},
                                        {"password", object{{"user", user}}}}},
                    {"scope", object{{"project", project}}}};
  return boost::json::serialize(object{{"auth", auth}});
}

std::vector<CatalogEndpoint> catalog_in(const std::string& body) {
  using json_lookup::list_at;
  using json_lookup::text_at;
  boost::system::error_code error;
  const auto token = boost::json::parse(body, error);
  std::vector<CatalogEndpoint> catalog;
  for (const auto& service : list_at(token, "/token/catalog"))
    for (const auto& endpoint : list_at(service, "/endpoints"))
      catalog.push_back({text_at(service, "/type"), text_at(endpoint, "/interface"),
                         text_at(endpoint, "/region_id"), text_at(endpoint, "/url")});
  return catalog;
}

}  // namespace

KeystoneSession::KeystoneSession(KeystoneAccount account) : account_(std::move(account)) {
  if (account_.url.empty()) token_ = account_.user + ":" + account_.project;
}

std::optional<LoginFailure> KeystoneSession::log_in(const HttpRequest& like) {
  if (!token_.empty()) return std::nullopt;
  const auto password = load_secret(account_.password_file);
  if (!password) return LoginFailure{false, password.error().message};
  auto request = like;
  request.url = account_.url + "/auth/tokens";
  request.headers = {"Content-Type: application/json"};
  request.body = login_of(account_, password.value());
  request.put = false;
  auto answer = report::send(request, "x-subject-token");
  if (!answer.error.empty()) return LoginFailure{!answer.sent, "Keystone: " + answer.error};
  if (answer.status >= kFirstRefusal)
    return LoginFailure{false, "Keystone: HTTP status " + std::to_string(answer.status) +
                                   first_line(without_secret(answer.body, password.value()))};
  if (answer.status != kTokenCreated || answer.header.empty())
    return LoginFailure{false, "Keystone: no token"};
  token_ = std::move(answer.header);
  catalog_ = catalog_in(answer.body);
  return std::nullopt;
}

void KeystoneSession::log_out() {
  if (!account_.url.empty()) token_.clear();
}

KeystoneSession::Answer KeystoneSession::send(const HttpRequest& request) {
  for (bool fresh = token_.empty();; fresh = true) {
    if (auto failed = log_in(request)) return {{}, std::move(failed)};
    auto with_token = request;
    with_token.headers.push_back("X-Auth-Token: " + token_);
    auto answer = report::send(with_token);
    if (account_.url.empty()) return {std::move(answer), std::nullopt};
    if (answer.status >= kFirstRefusal) answer.body = without_secret(answer.body, token_);
    if (answer.status == kTokenRefused) token_.clear();
    if (answer.status != kTokenRefused || fresh) return {std::move(answer), std::nullopt};
  }
}

}  // namespace wardom::report
